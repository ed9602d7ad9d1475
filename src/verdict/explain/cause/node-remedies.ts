import { scalarText, sectionOf } from '../../../cluster/components/patroni/values.js';
import { setDynamic } from '../../../cluster/source/edit.js';
import type { LogLine, LogTag } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import { configurationOfRun } from '../../measure/cluster/configuration.js';
import { findTags } from '../../measure/cluster/sync-key.js';
import { readDynamicConfig } from '../decisions/settings.js';
import type { Facts } from '../../measure/events/facts.js';
import { isRewindPostponed } from '../../measure/rejoin/postponed-rewind.js';
import { obstacleOf, REPAIRED, RETRIES_MS } from '../../measure/rejoin/stuck-node.js';
import { listTried, type Remedy } from './remedy.js';

/** A node that does not follow the leader at the end. */
interface AbsentNode {
  analysis: Analysis;
  node: string;
  /** Its lines since the first step. */
  logs: LogLine[];
  obstacle: LogTag | undefined;
  /** It met the obstacle in every attempt and got no further, or Patroni has given its pg_rewind up. */
  isStuck: boolean;
}

/** What pg_rewind says when the WAL since the last common checkpoint is gone. */
const LACKS_WAL = /could not (?:open file .*pg_wal|find previous WAL record|restore file)/;

/** Patroni exits after this line (ha.py, _run_cycle). */
const OF_OTHER_CLUSTER = 'system ID mismatch';

export const NODE_REMEDIES: readonly Remedy<AbsentNode>[] = [
  {
    text: '{Do:more-wal-senders}.',
    reliesOn: 'postgresql.parameters.max_wal_senders',
    when: ({ analysis, node }) => /exceeds "?max_wal_senders/.test(findError(analysis, node)),
  },
  {
    text: 'Patroni copies a node from a replica with the tag `clonefrom`, even if that is stale. {Do:untag-clonefrom}.',
    when: (absent) => needsNewCopy(absent) && listStaleSources(absent).length > 0,
  },
  {
    text: 'To bring the node back, {do:reinit}.',
    when: (absent) =>
      needsNewCopy(absent) &&
      !findError(absent.analysis, absent.node).startsWith('pg_basebackup') &&
      !findError(absent.analysis, absent.node).includes(OF_OTHER_CLUSTER) &&
      (!wasReinitialized(absent) || listStaleSources(absent).length > 0),
  },
  {
    text: 'Patroni exits on the data of another cluster, so it cannot be asked for a reinit. {Do:move-data-aside}.',
    when: ({ analysis, node }) =>
      findError(analysis, node).includes(OF_OTHER_CLUSTER) && analysis.ledger.truth?.inRecovery === false,
  },
  {
    text: 'To keep the WAL that is missing next time, {do:keep-wal}.',
    edits: [setDynamic('postgresql.use_slots', true)],
    isPrevention: true,
    hazard: 'removed-wal',
    when: ({ analysis, obstacle, logs }) =>
      (obstacle === 'wal-removed' || logs.some(({ line }) => LACKS_WAL.test(line))) &&
      sectionOf(readDynamicConfig(analysis.facts, Infinity)?.['postgresql'])['use_slots'] === false,
  },
  {
    text: '`use_pg_rewind` lets a diverged node come back by itself.',
    edits: [setDynamic('postgresql.use_pg_rewind', true)],
    rule: 'no-rewind',
    when: ({ analysis, obstacle }) => obstacle === 'timeline-forked' && configurationOfRun(analysis)?.rewind === 'off',
  },
  {
    text: 'pg_rewind needs `wal_log_hints` or data checksums.',
    rule: 'no-rewind',
    when: ({ analysis, obstacle }) =>
      obstacle === 'timeline-forked' && configurationOfRun(analysis)?.rewind === 'no-hints',
  },
];

export function chooseNodeRemedies(analysis: Analysis): Remedy[] {
  const { facts } = analysis;
  const sinceMs = facts.firstFaultMs ?? 0;
  return listAbsent(analysis).flatMap((node) => {
    const logs = facts.logs.filter((log) => log.node === node && log.t >= sinceMs);
    const { tag, isLasting = false } = obstacleOf(facts, node, sinceMs) ?? {};
    const repair = logs.findLast((log) => log.tag === 'rewind-failed' || REPAIRED.includes(log.tag))?.tag;
    const obstacle = repair === 'rewind-failed' ? repair : tag;
    const isFinal = isLasting || (tag === 'wal-removed' && isGoneForGood(logs, analysis));
    const isStuck =
      obstacle === 'rewind-failed' ? !isRewindPostponed(logs) : isFinal && !hasReplayedLately(facts, node);
    return NODE_REMEDIES.filter(({ when }) => when({ analysis, node, logs, obstacle, isStuck }));
  });
}

export function listAbsent({ nodeErrors, rejoin }: Analysis): string[] {
  const nodes = nodeErrors.filter(({ failedTo }) => failedTo === 'stream').map(({ node }) => node);
  return [...new Set(rejoin.node !== null && rejoin.obstacle ? [...nodes, rejoin.node] : nodes)];
}

/** Whether the node's own data keeps it out, and the final read has found a leader to copy from. */
function needsNewCopy({ analysis, obstacle, isStuck }: AbsentNode): boolean {
  const isOfData = obstacle !== undefined && obstacle !== 'slot-missing' && obstacle !== 'login-refused';
  return isOfData && isStuck && analysis.ledger.truth?.inRecovery === false;
}

/** Without an archive, no cycle of Patroni brings removed WAL back, so two retries of PostgreSQL are proof enough. */
function isGoneForGood(logs: readonly LogLine[], { scenario: { stack } }: Analysis): boolean {
  const times = logs.filter(({ tag }) => tag === 'wal-removed').map(({ t }) => t);
  return !stack.archive && !stack.project && (times.at(-1) ?? 0) - (times[0] ?? 0) >= RETRIES_MS;
}

/** A node that cannot stream may still be catching up from the archive. */
function hasReplayedLately({ probesByNode, load }: Facts, node: string): boolean {
  const last = probesByNode.get(node)?.filter(({ t }) => t > load.toMs - RETRIES_MS && t <= load.toMs) ?? [];
  return new Set(last.flatMap(({ lsn }) => lsn ?? [])).size > 1;
}

/** The other absent nodes from which Patroni may copy this one (dcs/__init__.py, get_clone_member). */
function listStaleSources({ analysis, node }: AbsentNode): string[] {
  const isSource = (other: string): boolean =>
    /^true$/i.test(scalarText(findTags(analysis, other, Infinity)['clonefrom']));
  return listAbsent(analysis).filter((other) => other !== node && isSource(other));
}

/** Whether the run has tried a reinit of the node, and has done nothing to it since. */
function wasReinitialized({ analysis, node }: AbsentNode): boolean {
  const last = listTried(analysis, 'reinit').filter((one) => (one.node ?? node) === node);
  const hitMs = analysis.injections.findLast((one) => one.node === node)?.beganMs ?? 0;
  return last.some(({ t }) => t >= hitMs);
}

function findError({ nodeErrors }: Analysis, node: string): string {
  return nodeErrors.find((error) => error.node === node)?.message ?? '';
}
