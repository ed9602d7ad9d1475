import { modelOf } from '../../../cluster/components/router-models.js';
import { formatStamp } from '../../../core/harness-version.js';
import { capitalize, formatList } from '../../../core/words.js';
import { clusterSection } from '../../../verdict/report/cluster-section.js';
import type { Block, Row, Section } from '../../../verdict/report/document/model.js';
import { plural } from '../../../core/units.js';
import { formatDate, formatProfile, formatVersions } from '../../../verdict/report/format.js';
import { label } from '../../../verdict/report/result/lines.js';
import type { Setup } from '../campaign.js';
import { nameCell } from '../names.js';
import { describeTimers } from './configurations.js';
import { listDistinct, listGroups, type Entry } from './entries.js';
import { formatStatistic } from '../format-measures.js';
import { groupRounds } from '../groups.js';

/** The report lists the others. */
const MOST_NAMED = 3;

/** What was measured: the files, the cluster, the route, and what was assumed. */
export function listSetupRows(entries: readonly Entry[]): Row[] {
  const row = (name: string, describe: (entry: Entry) => string): Row =>
    label(name, ...listDistinct(entries, describe));
  const files = [...new Set(entries.map(nameFiles))];
  const hasFiles = entries.some(({ campaign }) => campaign.stackFile !== undefined || 'stack' in campaign.matrix);
  const hosts = entries.flatMap(({ cell }) => cell.rounds).flatMap(({ hitHosts = [] }) => hitHosts);
  return [
    label(
      hosts.every(({ isKilled }) => isKilled) ? 'Died' : 'Hit',
      ...listDistinct(entries, describeLosses),
      ...listDistinct(entries, describeGroups),
    ),
    label(hasFiles ? 'Files' : 'Tested', formatList(files)),
    row('Cluster', describeCluster),
    row('Timers', ({ cell }) => describeTimers(cell)),
    row('Route', ({ cell, campaign }) => describeRoute(cell.setup, campaign.projectOptions !== undefined)),
    row('Assumed', ({ cell }) => nameDifferences(cell.setup, true)),
    row('Left out', ({ cell }) => nameDifferences(cell.setup, false)),
  ];
}

function describeLosses({ cell }: Entry): string {
  const { common } = groupRounds(cell.rounds);
  return common.length > 0 ? `In every round, ${common.join(', and ')}.` : '';
}

function describeGroups(entry: Entry): string {
  const sentences = listGroups(entry).map(({ name, cell, distribution }) => {
    const share = `${capitalize(name)} in ${plural(cell.rounds.length, 'round')}`;
    return distribution ? `${share}: ${formatStatistic(distribution, 'p50Ms')}.` : `${share}.`;
  });
  return sentences.join(' ');
}

function nameFiles({ campaign, cell }: Entry): string {
  const { stack: stackFile = campaign.stackFile, profile = campaign.profile } = cell.chosen;
  const name = formatProfile({ ...campaign, profile: String(profile), stackFile: stackFile?.toString() });
  return (stackFile ?? campaign.projectOptions) === undefined ? `the built-in cluster with ${name}` : name;
}

function describeCluster({ cell: { setup, settings, chosen } }: Entry): string {
  return [
    setup?.scope !== undefined && `a copy of ${setup.scope} in containers`,
    setup && plural(setup.nodes, 'Patroni node'),
    setup?.dcs && plural(setup.dcs.members, `${setup.dcs.title} member`),
    // The matrix has named it already.
    !('synchronousMode' in chosen) && `synchronous_mode ${settings['synchronousMode'] ? 'on' : 'off'}`,
  ]
    .filter(Boolean)
    .join(', ');
}

function describeRoute(setup: Setup | undefined, isUsersCluster: boolean): string {
  if (!setup) return 'Not recorded by the release that ran this campaign.';
  if (setup.isProxyAdded) return 'Through an HAProxy of ours, since your files name no proxy.';
  const model = modelOf(setup.router);
  if (!model?.isDirect) return `Through ${model?.title ?? setup.router}.`;
  const direct = 'No proxy: the load connected directly to the nodes.';
  return isUsersCluster ? direct : `${direct} A proxy adds its own checks to an outage.`;
}

/** Of what was changed or left out, only that which can change a result is named. */
function nameDifferences(setup: Setup | undefined, areAssumed: boolean): string {
  const all = (setup?.differences ?? []).filter(
    (one) => one.isAssumed === areAssumed && (areAssumed || !one.isHarmless),
  );
  const names = [...new Set(all.map(({ was, at }) => (areAssumed ? was : `${was} (${at})`)))];
  const shown = names.slice(0, names.length > MOST_NAMED + 1 ? MOST_NAMED : undefined);
  return shown.length < names.length ? `${shown.join('; ')}; ${names.length - shown.length} more` : shown.join('; ');
}

export function drawClusters(entries: readonly Entry[]): Block {
  return clusterSection(entries.map(({ cell }) => ({ name: nameCell(cell), table: cell.setup?.understood })));
}

/** All that was assumed, changed or left out, with the value that took its place. */
export function tabulateDifferences(entries: readonly Entry[]): Section {
  const all = entries.flatMap(({ cell }) => cell.setup?.differences ?? []).map(({ at, was, why }) => [was, at, why]);
  const cells = [...new Map(all.map((row) => [JSON.stringify(row), row])).values()];
  const columns = ['what', 'in your files', 'in the test cluster'];
  return { id: 'assumed', title: 'What was assumed or changed', blocks: { columns, cells } };
}

/** The date and the versions, in one line. */
export function describeContext(entries: readonly Entry[]): string {
  const campaigns = entries.map(({ campaign }) => campaign);
  const parts = [
    campaigns.slice(0, 1).map(({ startedAt }) => formatDate(startedAt)),
    campaigns.flatMap(({ versions }) => (versions ? formatVersions(versions).split(' · ') : [])),
    campaigns.map(({ cores }) => plural(cores, 'core')),
    campaigns.flatMap(formatStamp),
  ];
  return [...new Set(parts.flat())].join(' · ');
}
