import { membersAt } from '../../cluster/components/sites.js';
import {
  ASSUMED_VERSION,
  BIN_DIR_VERSION,
  HAPROXY_VERSION,
  isHarmless,
  STATED_RELEASE,
  type Change,
} from '../../cluster/topology/changes.js';
import { listTableRows, type ClusterTable } from '../../cluster/topology/cluster-table.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import { DEFAULT_SUITE, findPatroniRelease, findPostgresqlMajor } from '../../core/packages.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { writtenIn } from '../../verdict/measure/cluster/configuration.js';
import { toLines } from '../../verdict/report/document/terminal.js';
import { wrap } from '../../verdict/report/terminal/text.js';
import { measureStderr } from '../messages.js';

/** The line of the versions tells these. */
const OF_VERSIONS: ReadonlySet<string | undefined> = new Set([BIN_DIR_VERSION, ...Object.values(ASSUMED_VERSION)]);
/** A whole file that is not used has been named already. */
const LINE = /:\d+$/;
const DYNAMIC_CONFIG = 'dynamic configuration';

type Row = [label: string, text: string];

/** Returns the table of the cluster that is made of a user's configuration, and what else can make it differ from theirs. */
export function summarizeConfig(
  { stack, userOptions }: Pick<Scenario, 'stack' | 'userOptions'>,
  table: ClusterTable | undefined,
  resolved: ResolvedStack,
  width = measureStderr(),
): string {
  const differences = (stack.changes ?? []).filter(({ routine, name }) => !routine && !OF_VERSIONS.has(name));
  if (stack.project || !table)
    return draw('This run does not consider some of your configuration:', listRow('lines', differences), width);
  const isShown = (one: Change): boolean =>
    one.guess === undefined &&
    (one.name !== HAPROXY_VERSION || table.filteredHaproxy === undefined) &&
    // The table marks the hosts whose site is not known.
    one.affects !== 'sites' &&
    (!isHarmless(one) || one.kind === 'equivalent' || (one.kind === 'unused' && LINE.test(one.at)));
  const shown = differences.filter((one) => one.runsAs === undefined && isShown(one));
  const rows: Row[] = [
    ...listTableRows(table),
    ...(hasAddedProxy(stack) ? [['added', 'our HAProxy, for drivers that cannot read a list of nodes'] as Row] : []),
    ['settings', `${describeSettings(stack, resolved)}; ${describeVersions(stack)}`],
    ...differences.flatMap(({ was, at, runsAs }): Row[] =>
      runsAs === undefined ? [] : [['timer', `Patroni runs ${was} (${at}) as ${runsAs} s`]],
    ),
    ...listRow(
      'assumed',
      shown.filter(({ kind }) => kind === 'assumed'),
    ),
    ...listRow(
      'not read',
      shown.filter(({ kind }) => kind === 'unread'),
    ),
    ...listRow(
      'differs',
      shown.filter(({ kind }) => kind !== 'assumed' && kind !== 'unread'),
    ),
  ];
  const settings = userOptions?.set ? ` with ${userOptions.set.join(', ')}` : '';
  const legend = rows.some((row) => /\?($|[ ,;])/.test(row.join(' '))) ? ' (? marks a guess)' : '';
  return draw(`Test cluster from ${stack.file ?? 'your configuration'}${settings}${legend}`, rows, width);
}

function draw(title: string, rows: readonly Row[], width: number): string {
  const lines = toLines({ rows }, { width: width - 2, color: false, unbroken: [] });
  return [...wrap(title, width), ...lines.map((line) => `  ${line}`)].join('\n');
}

/** Names each difference once, with its first line. */
function listRow(label: string, differences: readonly Change[]): Row[] {
  const names = [...Map.groupBy(differences, ({ was }) => was)].map(([was, [first]]) =>
    first && (LINE.test(first.at) || first.at === STATED_RELEASE) ? `${was} (${first.at})` : was,
  );
  return names.length > 0 ? [[label, names.join(', ')]] : [];
}

/** Whether no file of the user has Patroni's dynamic configuration. */
export function hasDefaultsOfPatroni({ changes = [] }: Scenario['stack']): boolean {
  return changes.some(({ was, kind }) => was === DYNAMIC_CONFIG && kind === 'default');
}

function describeSettings(stack: Scenario['stack'], { topology, settings }: ResolvedStack): string {
  const { commitsWait } = writtenIn(stack, membersAt(topology.services), settings.ttl * 1000);
  const withSyncMode = commitsWait ? 'synchronous' : 'asynchronous despite synchronous_mode';
  const mark = hasDefaultsOfPatroni(stack) ? '?' : '';
  return `ttl ${settings.ttl} s${mark}, ${settings.synchronousMode ? withSyncMode : 'asynchronous'}${mark}`;
}

function describeVersions(stack: Scenario['stack']): string {
  const { changes = [], versions = {}, patroniSource } = stack;
  const isAssumed = (program: keyof typeof ASSUMED_VERSION): boolean =>
    changes.some(({ was, name }) => was === 'versions' || name === ASSUMED_VERSION[program]);
  // A twin with an older PostgreSQL names the default suite for Patroni, although no user chose it.
  const isPatroniChosen = (patroniSource ?? versions['patroni'] ?? DEFAULT_SUITE) !== DEFAULT_SUITE;
  const release = patroniSource === undefined ? findPatroniRelease(stack) : `from ${patroniSource}`;
  const patroni = `Patroni ${release}${isAssumed('patroni') && !isPatroniChosen ? '?' : ''}`;
  const postgresql = `PostgreSQL ${findPostgresqlMajor(stack)}`;
  const inBinDir = changes.find(({ name }) => name === BIN_DIR_VERSION);
  if (inBinDir)
    return `${patroni}, ${postgresql}${inBinDir.was === postgresql ? '' : `, not ${inBinDir.was}`} (${inBinDir.at})`;
  return `${patroni}, ${postgresql}${isAssumed('postgresql') && versions['postgresql'] === undefined ? '?' : ''}`;
}
