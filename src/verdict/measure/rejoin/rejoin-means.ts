import { findFault } from '../../../scenario/faults/registry.js';
import { readRecoveryLine } from '../../../history/data.js';
import type { LogLine, LogTag, Probe } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { isPrimary } from '../failover/leader.js';
import { lsnBytes } from '../../../core/lsn.js';
import type { Rejoin } from '../results.js';
import type { Interval } from '../../../core/interval.js';

type Means = Pick<Rejoin, 'means' | 'evidence' | 'hadDiverged' | 'lacksInfoLines'>;

const REWOUND: readonly LogTag[] = ['rewind-done', 'rewind-start'];
const COPIED: readonly LogTag[] = ['basebackup-done', 'basebackup-start'];
/** Patroni logs these at level INFO, as it does a repair. */
const OF_PATRONI: readonly LogTag[] = [...REWOUND, ...COPIED, 'rewind-not-needed', 'following', 'initialized'];

/** Why the means are unknown, where `lacksInfoLines` is set. */
export const NEEDS_INFO = 'Patroni logs that only at log.level INFO';

/** How a node came back that was `away` from its fault to its rejoin, and healed at `healMs`. */
export function meansOf(facts: Facts, node: string, away: Interval, healMs: number): Means {
  const logs = facts.logs.filter((log) => log.node === node && isWithin(log, away));
  const sinceHeal = logs.filter(({ t, unc }) => t + unc >= healMs);
  const repair = repairIn(sinceHeal) ?? repairIn(logs);
  if (repair) return repair;
  if (wouldLogRepair(facts, node, away) || keptRunning(facts, node, away)) {
    const evidence = idsOf(sinceHeal, ['rewind-not-needed', 'following', 'crash-recovery', 'streaming']);
    return { means: 'restart', evidence };
  }
  const copying = facts.members.find(
    (one) => one.node === node && one.state === 'creating replica' && isWithin(one, away),
  );
  if (copying) return { means: 'basebackup', evidence: [copying.id] };
  const beyond = beyondFork(facts, node, away);
  const unknown: Means = {
    means: 'unknown',
    evidence: beyond ? [beyond.id] : [],
    ...(beyond && { hadDiverged: true }),
  };
  if (wasBlind(facts, node, away)) return unknown;
  const isQuiet = facts.logs.length + facts.recoveryLogs.length > 0 && !isHeard(facts, node);
  return byStarts(facts, node, away, beyond !== undefined) ?? { ...unknown, ...(isQuiet && { lacksInfoLines: true }) };
}

/**
 * The means by PostgreSQL's own log. No repair leaves a data directory that was shut down. pg_rewind marks it as
 * interrupted in recovery, which that of a primary otherwise is only after it has run as a standby, or was copied from
 * one.
 */
function byStarts(facts: Facts, node: string, away: Interval, hadDiverged: boolean): Means | null {
  const lines = facts.recoveryLogs.filter((log) => log.node === node && isWithin(log, away));
  const ready = lines.find(({ line }) => readRecoveryLine(line)?.mark === 'ready');
  const interrupted = lines.findLast(({ line }) => readRecoveryLine(line)?.mark === 'interrupted');
  if (!interrupted) return ready && !hadDiverged ? { means: 'restart', evidence: [ready.id] } : null;
  const before = facts.probesByNode.get(node)?.findLast(({ t, outcome }) => t <= away.fromMs && outcome === 'ok');
  const wouldSeeCopy = facts.members.some((one) => one.node === node && isWithin(one, away));
  const needsRepair = hadDiverged || (before && isPrimary(before) && (ready?.t ?? Infinity) > interrupted.t);
  const isRewound = needsRepair && wouldSeeCopy && interrupted.line.includes('while in recovery');
  return isRewound ? { means: 'rewind', evidence: [interrupted.id] } : null;
}

/**
 * Whether a repair in that time would be in the history. Patroni may log to a file or the journal, or only warnings,
 * while PostgreSQL's lines arrive.
 */
export function wouldLogRepair(facts: Facts, node: string, time: Interval): boolean {
  const hasLines = facts.logs.some((log) => log.node === node && isWithin(log, time));
  return hasLines && isHeard(facts, node) && !wasBlind(facts, node, time);
}

function isHeard({ logs, start }: Facts, node: string): boolean {
  const isInfo = ({ tag, line }: LogLine): boolean => OF_PATRONI.includes(tag) || /\bINFO: /.test(line);
  return start?.wasUp === true || logs.some((log) => log.node === node && isInfo(log));
}

function wasBlind({ gaps }: Facts, node: string, { fromMs, toMs }: Interval): boolean {
  return gaps.some(
    (gap) => gap.observer === 'logs' && (gap.node ?? node) === node && gap.t > fromMs && gap.fromMs < toMs,
  );
}

function isWithin({ t, unc }: { t: number; unc: number }, { fromMs, toMs }: Interval): boolean {
  return t + unc >= fromMs && t - unc <= toMs;
}

function idsOf(logs: readonly LogLine[], tags: readonly LogTag[]): number[] {
  return logs.flatMap(({ tag, id }) => (tags.includes(tag) ? [id] : [])).slice(0, 3);
}

/** A base backup outranks a rewind: Patroni takes it where the rewind failed. */
function repairIn(logs: readonly LogLine[]): Means | null {
  const copied = idsOf(logs, COPIED);
  if (copied.length > 0) return { means: 'basebackup', evidence: copied };
  const rewound = idsOf(logs, REWOUND);
  const hasFailed = idsOf(logs, ['rewind-failed']).length > 0 && idsOf(logs, ['rewind-done']).length === 0;
  return rewound.length > 0 && !hasFailed ? { means: 'rewind', evidence: rewound } : null;
}

/** Probes come at least once a second. */
const PROBED_WITHIN_MS = 2000;

/** Whether it answered every probe as a replica. Both repairs stop PostgreSQL, which ends the probe's session. */
function keptRunning({ probesByNode }: Facts, node: string, away: Interval): boolean {
  const probes = (probesByNode.get(node) ?? []).filter((probe) => isWithin(probe, away));
  const times = [...probes.map(({ t }) => t), away.toMs];
  return (
    probes.length > 0 &&
    probes.every(({ inRecovery }) => inRecovery === true) &&
    times.every((ms, index) => ms - (times[index - 1] ?? away.fromMs) <= PROBED_WITHIN_MS)
  );
}

/** The probe that found the node as a primary beyond the position at which the next timeline forked off. */
function beyondFork(facts: Facts, node: string, { fromMs, toMs }: Interval): Probe | undefined {
  // A power loss may have taken that WAL away again.
  if (facts.faults.some((stage) => stage.node === node && findFault(stage.fault)?.dropsUnsynced)) return undefined;
  const last = facts.probesByNode.get(node)?.findLast((probe) => probe.t <= toMs && isPrimary(probe));
  if (last?.timeline === undefined || last.t < fromMs - PROBED_WITHIN_MS) return undefined;
  return (lsnBytes(last.lsn) ?? 0) > latestFork(facts, last.timeline) ? last : undefined;
}

/** The position in bytes at or before which a timeline ended; Infinity: nothing tells. */
function latestFork({ dcsKeys, probes }: Facts, timeline: number): number {
  const next = probes.find((probe) => isPrimary(probe) && (probe.timeline ?? 0) > timeline);
  // Each entry of Patroni's history begins with a timeline and its end.
  const history = dcsKeys.findLast(({ key }) => key === 'history')?.value ?? '';
  const listed = new RegExp(`\\[${timeline}, ?(\\d+),`).exec(history)?.[1];
  return Math.min(Number(listed ?? Infinity), lsnBytes(next?.lsn) ?? Infinity);
}
