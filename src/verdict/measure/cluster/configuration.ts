import { isDcs, recordedDcs } from '../../../cluster/components/dcs-models.js';
import { readTags } from '../../../cluster/components/patroni/tags.js';
import { isTruthy, parseBoolean, parseInteger, sectionOf } from '../../../cluster/components/patroni/values.js';
import { judgeCommits, waitsForStandby } from '../../../cluster/state/commits.js';
import { findRoleParameters } from '../../../cluster/components/patroni/role-parameters.js';
import { BY_ROLE_SINCE, isSince } from '../../../cluster/components/patroni/versions.js';
import { findPatroniRelease, findPostgresqlMajor } from '../../../core/packages.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { usesWatchdog } from '../../../cluster/topology/twin/unit.js';
import type { Analysis } from '../analysis.js';
import { predictPromisedMs } from '../../model/predictions.js';
import { STANDBY_RETRY_MS } from '../../model/timers.js';
import type { Configuration } from '../../hazards/promises.js';

type Stack = Scenario['stack'];

/** The configuration that a run found in force; null where it found none. */
export function configurationOfRun({
  facts,
  scenario: { stack },
}: Pick<Analysis, 'facts' | 'scenario'>): Configuration | null {
  const { config, start, patroniNodes } = facts;
  if (!config || !start) return null;
  const version = start.versions.patroni;
  const written = writtenIn(stack, patroniNodes, config.patroni.ttlMs);
  const ofStandbys = { commitsWait: written.commitsWait, standbyRetryMs: findStandbyRetryMs(stack) };
  const input = {
    config,
    mode: 'gone',
    dcs: recordedDcs(start.nodes),
    patroniVersion: version,
    ...ofStandbys,
  } as const;
  return {
    patroni: config.patroni,
    version,
    nodes: patroniNodes.map((name) => ({ name, label: name, tags: readTags(stack.tags?.[name], version) })),
    dcsMembers: start.nodes.filter(({ role }) => isDcs(role)).length,
    dcsInForce: config.dcs,
    promisedMs: predictPromisedMs(input),
    ...written,
  };
}

/** What only the stack tells. That of a running cluster tells only whether commits wait. */
export function writtenIn(
  stack: Stack,
  nodes: readonly string[],
  ttlMs: number,
): Pick<Configuration, 'rewind' | 'commitsWait' | 'hasWatchdog' | 'watchdogMarginMs'> {
  if (stack.project) return { commitsWait: judgeCommits(stack.project.commits) };
  return {
    rewind: rewindOf(stack, nodes),
    commitsWait: nodes.every((node) => commitsWaitOn(stack, node)),
    ...watchdogOf(stack, nodes, ttlMs),
  };
}

/** In the user's files, only the mode `required` tells that there is a device. Their hosts tell it in any mode. */
function watchdogOf(
  { layout, watchdog, tags }: Stack,
  nodes: readonly string[],
  ttlMs: number,
): Pick<Configuration, 'hasWatchdog' | 'watchdogMarginMs'> {
  const unset = { mode: layout ? 'automatic' : 'off', safetyMargin: 0 } as const;
  const all = nodes
    .filter((node) => !readTags(tags?.[node]).nofailover)
    .map((node) => layout?.nodes[node]?.watchdog ?? (watchdog ? { ...watchdog, mode: 'required' as const } : unset));
  const used = all.map(usesWatchdog);
  if (used.includes(false)) return { hasWatchdog: false };
  if (used.includes(undefined)) return {};
  const margins = all.map(({ safetyMargin }) => (safetyMargin === -1 ? ttlMs / 2 : safetyMargin * 1000));
  return { hasWatchdog: true, watchdogMarginMs: Math.min(ttlMs, ...margins) };
}

/** initdb turns data checksums on by itself since PostgreSQL 18. Without its options, they are assumed. */
function lacksHints({ postgresql, layout, suite, versions }: Stack): boolean {
  const hasChecksums = !layout?.initdb || (layout.initdb.checksums ?? findPostgresqlMajor({ suite, versions }) >= 18);
  return !hasChecksums && parseBoolean(postgresql?.['wal_log_hints']) === false;
}

/** The nodes on which use_pg_rewind is known to be off. The stack of a user's cluster does not tell. */
export function findNodesWithoutRewind(stack: Stack, nodes: readonly string[]): string[] {
  return stack.project ? [] : nodes.filter((node) => rewindOf(stack, [node]) === 'off');
}

/** That of the worst node. */
function rewindOf(stack: Stack, nodes: readonly string[]): Configuration['rewind'] {
  const { patroni, local } = stack;
  const all = nodes.map((node) => {
    const own: Record<string, unknown> = {
      use_pg_rewind: true,
      ...sectionOf(patroni?.['postgresql']),
      ...local?.[node],
    };
    const isOn = isTruthy(own['use_pg_rewind']);
    if (isOn && !lacksHints(stack)) return 'rewinds';
    if (isTruthy(own['remove_data_directory_on_diverged_timelines'])) return 'clones';
    return isOn ? 'no-hints' : 'off';
  });
  return (['off', 'no-hints', 'clones'] as const).find((worse) => all.includes(worse)) ?? 'rewinds';
}

function commitsWaitOn(stack: Stack, node: string): boolean {
  return waitsForStandby(findLeaderParameter(stack, node, 'synchronous_commit'));
}

/** A parameter as a node has it while it leads. */
function findLeaderParameter(stack: Stack, node: string, name: string): unknown {
  const ofRole = findRoleParameters(stack, node, 'primary')[name];
  const isRead =
    ofRole !== undefined && (stack.patroniSource !== undefined || isSince(findPatroniRelease(stack), BY_ROLE_SINCE));
  return isRead ? ofRole : (stack.local?.[node]?.parameters?.[name] ?? stack.postgresql?.[name]);
}

/** PostgreSQL's default wal_sender_timeout. */
const SENDER_TIMEOUT_MS = 60_000;

/** The longest wal_sender_timeout of any node; undefined where it is off, or the running cluster's is not known. */
export function findSenderTimeoutMs(stack: Stack): number | undefined {
  if (stack.project) return undefined;
  const all = ['', ...Object.keys(stack.local ?? {})].map(
    (node) => parseInteger(findLeaderParameter(stack, node, 'wal_sender_timeout'), 'ms') ?? SENDER_TIMEOUT_MS,
  );
  return all.includes(0) ? undefined : Math.max(...all);
}

/** The longest wal_retrieve_retry_interval of any node; undefined if none is known to set it. */
export function findStandbyRetryMs(stack: Stack): number | undefined {
  const name = 'wal_retrieve_retry_interval';
  const shared = parseInteger(stack.postgresql?.[name], 'ms');
  const own = Object.values(stack.local ?? {}).flatMap((node) => parseInteger(node.parameters?.[name], 'ms') ?? []);
  return own.length === 0 ? (shared ?? undefined) : Math.max(shared ?? STANDBY_RETRY_MS, ...own);
}
