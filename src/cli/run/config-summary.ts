import { findDcs, isDcs } from '../../cluster/components/dcs-models.js';
import { modelOf } from '../../cluster/components/router-models.js';
import { membersAt } from '../../cluster/components/sites.js';
import { ASSUMED_VERSION, BIN_DIR_VERSION, isHarmless, type Change } from '../../cluster/topology/changes.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import { listSites } from '../../cluster/topology/layout-sites.js';
import { showNode } from '../../core/node-names.js';
import { plural } from '../../core/units.js';
import { DEFAULT_SUITE, findPatroniRelease, findPostgresqlMajor } from '../../core/packages.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { writtenIn } from '../../verdict/measure/cluster/configuration.js';
import { clip } from '../../verdict/report/terminal/text.js';
import { measureStderr } from '../messages.js';

/** The line of the versions tells these. */
const OF_VERSIONS: ReadonlySet<string | undefined> = new Set([BIN_DIR_VERSION, ...Object.values(ASSUMED_VERSION)]);
const DYNAMIC_CONFIG = 'dynamic configuration';

/**
 * Says in a few lines which cluster is made of a user's configuration, and what it may not have in common with
 * theirs. `details` names the place that lists everything: "the report".
 */
export function summarizeConfig(
  { stack, userOptions }: Pick<Scenario, 'stack' | 'userOptions'>,
  resolved: ResolvedStack,
  details: string,
  width = measureStderr(),
): string {
  const differences = (stack.changes ?? []).filter(({ routine, name }) => !routine && !OF_VERSIONS.has(name));
  const list = (label: string, items: readonly string[]): string[] => fitList(`  ${label}: `, items, width);
  const locate = ({ was, at, kind }: Change): string =>
    /:\d+$/.test(at) || kind === 'unused' ? `${was} (${at})` : was;
  if (stack.project)
    return [
      `This run does not consider some of your configuration (see ${details}):`,
      ...list('Lines', differences.map(locate)),
    ].join('\n');
  // What can change a result comes first.
  const sorted = differences
    .filter(({ runsAs }) => runsAs === undefined)
    .toSorted((a, b) => Number(isHarmless(a)) - Number(isHarmless(b)));
  const isAssumed = ({ at, kind }: Change): boolean => at === 'not known' || kind === 'assumed';
  const assumed = sorted.filter(isAssumed).map(({ was }) => was);
  const settings = userOptions?.set ? ` with ${userOptions.set.join(', ')}` : '';
  const title = `Test cluster from ${stack.file ?? 'your configuration'}${settings}`;
  return [
    [`${title} (details in ${details}):`, clip(`${title}:`, width)].find((line) => line.length <= width),
    `  ${describeShape(stack, resolved)}`,
    ...describeSites(stack),
    ...list('Also runs', listOtherPrograms(stack, resolved)),
    `  Versions: ${describeVersions(stack, assumed.includes('versions'))}`,
    ...describeReplacedTimers(differences),
    ...list('Assumed', [
      ...(hasDefaultsOfPatroni(stack) ? ["Patroni's default settings"] : []),
      ...assumed.filter((subject) => subject !== 'versions' && subject !== DYNAMIC_CONFIG),
    ]),
    ...list('Changed or left out', sorted.filter((one) => !isAssumed(one)).map(locate)),
  ].join('\n');
}

/** A line for each site, with the programs that are lost with it. */
function describeSites({ layout, nodeNames }: Scenario['stack']): string[] {
  return [...listSites(layout)].map(
    ([site, programs]) => `  Site ${site}: ${programs.map((one) => showNode(one, nodeNames)).join(', ')}`,
  );
}

function describeReplacedTimers(differences: readonly Change[]): string[] {
  const lines = differences.flatMap(({ was, at, runsAs }) =>
    runsAs === undefined ? [] : `    ${was} (${at}) runs as ${runsAs} s`,
  );
  return lines.length > 0 ? ['  Patroni replaces timers that are too short or do not fit into ttl:', ...lines] : [];
}

/** Whether no file of the user has Patroni's dynamic configuration. */
export function hasDefaultsOfPatroni({ changes = [] }: Scenario['stack']): boolean {
  return changes.some(({ was, kind }) => was === DYNAMIC_CONFIG && kind === 'premise');
}

function describeShape(stack: Scenario['stack'], { topology, settings }: ResolvedStack): string {
  const nodes = membersAt(topology.services);
  const { commitsWait } = writtenIn(stack, nodes, settings.ttl * 1000);
  const dcs = findDcs(topology.services);
  const route = findRoute(stack, topology);
  const withSyncMode = commitsWait ? 'sync replication' : 'async despite sync mode';
  const parts = [
    plural(nodes.length, 'Patroni node'),
    dcs && plural(dcs.members, `${dcs.model.title} member`),
    modelOf(route ?? '')?.isDirect ? 'no proxy' : hasAddedProxy(stack) ? 'our HAProxy' : route,
    `ttl ${settings.ttl} s`,
    settings.synchronousMode ? withSyncMode : 'async replication',
  ];
  return parts.filter(Boolean).join(', ');
}

function findRoute(stack: Scenario['stack'], topology: ResolvedStack['topology']): string | undefined {
  return (stack.routes ?? Object.keys(topology.routes))[0];
}

/** The user's programs between the application and the nodes that the route's name does not show. */
function listOtherPrograms(stack: Scenario['stack'], { topology }: ResolvedStack): string[] {
  const route = findRoute(stack, topology);
  return (stack.programs ?? []).map(({ program }) => program).filter((name) => !isDcs(name) && name !== route);
}

function describeVersions(stack: Scenario['stack'], areUnknown: boolean): string {
  const patroni = stack.patroniSource === undefined ? findPatroniRelease(stack) : `from ${stack.patroniSource}`;
  const postgresql = `PostgreSQL ${findPostgresqlMajor(stack)}`;
  // A twin with an older PostgreSQL names the default suite for Patroni, although no user chose it.
  const isPatroniChosen = (stack.patroniSource ?? stack.versions?.['patroni'] ?? DEFAULT_SUITE) !== DEFAULT_SUITE;
  const inBinDir = stack.changes?.find(({ name }) => name === BIN_DIR_VERSION);
  if (inBinDir) {
    if (inBinDir.was !== postgresql) return `${postgresql}, not ${inBinDir.was} (${inBinDir.at}), Patroni ${patroni}`;
    return `${postgresql} (${inBinDir.at}), Patroni ${patroni}${areUnknown && !isPatroniChosen ? ' (assumed)' : ''}`;
  }
  const isChosen = isPatroniChosen || stack.versions?.['postgresql'] !== undefined;
  const mark = (program: keyof typeof ASSUMED_VERSION): string =>
    stack.changes?.some(({ name }) => name === ASSUMED_VERSION[program]) ? ' (assumed)' : '';
  const versions = `Patroni ${patroni}${isPatroniChosen ? '' : mark('patroni')} and ${postgresql}`;
  const isPostgresqlChosen = stack.versions?.['postgresql'] !== undefined;
  return `${areUnknown && !isChosen ? 'not given, using ' : ''}${versions}${isPostgresqlChosen ? '' : mark('postgresql')}`;
}

/** One line with as many items as fit, and the count of the others; none without items. */
function fitList(start: string, all: readonly string[], width: number): string[] {
  const items = [...new Set(all)];
  const more = (shown: number): string => (shown < items.length ? ` and ${items.length - shown} more` : '');
  const format = (shown: number): string => `${start}${items.slice(0, shown).join(', ')}`;
  const shown = Math.max(
    1,
    items.findLastIndex((_, index) => (format(index + 1) + more(index + 1)).length <= width) + 1,
  );
  return items.length === 0 ? [] : [clip(format(shown), width - more(shown).length) + more(shown)];
}
