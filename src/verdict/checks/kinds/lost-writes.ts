import { hazardOfLoss } from '../../measure/cluster/known-hazards.js';
import { Comparison } from '../../../core/comparison.js';
import type { EffectiveConfig, Write } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import { lsnBytes } from '../../../core/lsn.js';
import { distinctNodes } from '../../measure/events/nodes.js';
import { defineCheck, fail, inconclusive, judgeCount, leaderUnread, pass, type Finding } from '../check.js';
import { formatLossSpan, measureLossSpanMs } from '../../measure/writes/loss-span.js';
import { describeUnsynced } from '../../measure/writes/power-loss.js';
import { wasFailoverManual } from '../../measure/failover/manual-failover.js';
import { findPromotedWithoutKey } from '../../measure/failover/promotion.js';
import { isDemand, LOSS_BY_MODE } from '../limits/limit.js';
import { plural, formatBytes } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { isLostWithSite, expectedOf } from '../../measure/writes/expected-loss.js';
import { findMax } from '../../../core/extremes.js';
import { formatWhen } from '../../measure/events/fault-clock.js';
import { isAboutCluster } from '../../model/limit.js';

/** Acknowledged writes that the final leader does not have. */
export const lostWrites = defineCheck({
  name: 'lost-writes',
  label: 'lost writes',
  failureSummary: 'acknowledged writes were lost',
  harm: 'loss',
  limits: {
    lostWrites: {
      origin: 'prediction',
      demand: ({ expect: { lostWrites: bound } }) =>
        isDemand(bound instanceof Comparison ? bound : bound.async) && { lostWrites: LOSS_BY_MODE },
      follow: () => ({ loss: { lostWrites: LOSS_BY_MODE } }),
    },
  },
  rank: 50,
  tags: ['ledger', 'replication-mode', 'limit', 'objective'],
  machineCanExplain: false,
  hazard: (analysis) => {
    if (analysis.limits.lostWrites?.isOption) return undefined;
    const expectation = expectedOf(analysis);
    const wantsLoss = expectation instanceof Comparison && !expectation.holds(0);
    return wantsLoss || beyondReplication(analysis, new Set(analysis.ledger.lost)) !== null
      ? undefined
      : hazardOfLoss(analysis);
  },
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const { ledger } = analysis;
    const expectation = expectedOf(analysis);
    if (expectation === null)
      return inconclusive('by replication mode', '–', 'the replication mode in force is unknown');
    const expected = expectation === 'bounded' ? 'within the bound of asynchronous replication' : String(expectation);
    if (!ledger.truth && !ledger.isWiped) return inconclusive(expected, '–', leaderUnread(analysis));
    // No setting bounds what applications lose at a second primary.
    if (isAboutCluster(analysis.scenario) && ledger.lost.length > 0 && analysis.splitBrain.routedStale.length > 0)
      return fail(
        'none at a second primary',
        String(ledger.lost.length),
        describeLoss(analysis),
        firstIds(ledger.lost),
      );
    if (expectation === 'bounded') return judgeBounded(analysis, expected);
    if (!expectation.isCount) return judgeSpan(analysis, expectation);
    return judgeCount(
      expectation,
      { count: ledger.lost.length, noun: 'lost write' },
      () => describeLoss(analysis),
      firstIds(ledger.lost),
    );
  },
});

/** An RPO limits the span of what each route has lost in each failure. */
function judgeSpan(analysis: Analysis, rpo: Comparison): Finding {
  const { lost } = analysis.ledger;
  const { acks } = analysis.facts.allWrites;
  const spansMs = [...Map.groupBy(lost, ({ route }) => route ?? '')].map(([name, own]) =>
    measureLossSpanMs(
      acks.filter(({ route }) => (route ?? '') === name),
      own,
      analysis,
    ),
  );
  // All older data went too, however short the run's own writes were.
  if (analysis.ledger.isWiped) return fail(rpo.toString(), 'all data', describeLoss(analysis), firstIds(lost));
  const spanMs = findMax([0, ...spansMs]);
  const measured = formatLossSpan(lost.length, spanMs);
  if (rpo.holds(spanMs)) return pass(rpo.toString(), measured, firstIds(lost));
  return fail(rpo.toString(), measured, describeLoss(analysis), firstIds(lost));
}

/** Whether a replica was promoted without the last writes of its leader, and nothing else was lost. */
export function isLostToFailover(analysis: Analysis): boolean {
  const { ledger, leadership } = analysis;
  if (ledger.lost.length === 0 || leadership.change === null || isLostWithSite(analysis)) return false;
  return beyondReplication(analysis, new Set(ledger.lost)) === null;
}

/** A manual failover loses writes in synchronous mode too. */
export function isPreventableBySyncMode(analysis: Analysis): boolean {
  const isAsynchronous = analysis.facts.config?.patroni.synchronousMode === false;
  return isAsynchronous && isLostToFailover(analysis) && !wasFailoverManual(analysis);
}

/** For a run that passed: why its lost writes are allowed, and how to forbid them. Empty if it lost none. */
export function describeAllowedLoss(analysis: Analysis): string {
  const { ledger, clients, scenario, injections } = analysis;
  if (ledger.lost.length === 0 && !clients.some(({ lost }) => lost)) return describeLuckyRpo(analysis);
  const expectation = expectedOf(analysis);
  if (expectation instanceof Comparison && (expectation.option !== undefined || !expectation.isCount))
    return 'The loss is within your RPO.';
  if (expectation instanceof Comparison && !expectation.holds(ledger.lost.length))
    return 'The loss is a known hazard, which fails the run without knownHazards: pass.';
  const why =
    expectation === 'bounded'
      ? 'Asynchronous replication allows the loss'
      : `The scenario allows the loss (${String(expectation)})`;
  const allowed = `${why}${isPreventableBySyncMode(analysis) ? ', and synchronous_mode prevents it' : ''}.`;
  // `watch` has no expectations of the user's.
  if (injections.some(({ seenMode }) => seenMode !== null)) return allowed;
  return `${allowed} ${scenario.testExpects && !scenario.hasCaller ? 'Give rpo: 0' : 'Give --rpo 0'} to fail on any loss.`;
}

/** On our own test cluster, and in a failure that loses no leader, a run tells only what happened in it. */
function describeLuckyRpo({ limits, scenario, facts }: Analysis): string {
  if (
    limits.lostWrites?.isOption !== true ||
    scenario.userOptions?.rpoMs !== 0 ||
    facts.config?.patroni.synchronousMode !== false
  )
    return '';
  return 'This run met your RPO, but replication is asynchronous: another failover can lose writes.';
}

/** "37 acknowledged writes are missing: patroni1 acknowledged them between …" */
function describeLoss(analysis: Analysis): string {
  const { ledger, leadership, facts } = analysis;
  const { lost } = ledger;
  const [first, last] = [lost[0], lost.at(-1)];
  if (!first || !last) return 'no acknowledged write is missing';
  if (ledger.isWiped) return `${missing(lost.length)}: every data directory is empty.`;
  if (isLostWithSite(analysis)) return `${missing(lost.length)}: the standby cluster was behind at its promotion.`;
  const unsynced = describeUnsynced(analysis, ['fsync', 'synchronous_commit']);
  if (unsynced !== '') return `${missing(lost.length)}.${unsynced}`;
  const nodes = formatList(distinctNodes(lost, ({ node }) => node).sort());
  const replication = facts.config?.patroni.synchronousMode
    ? 'in spite of synchronous_mode'
    : 'asynchronous replication';
  const mode = facts.config ? ` (${replication})` : '';
  const when = formatWhen(facts, first.t, last.t);
  const them = lost.length === 1 ? 'it' : 'them';
  const stale = new Set(analysis.splitBrain.all.stale.map(({ id }) => id));
  const late = lost.filter(({ id }) => stale.has(id)).length;
  const isKeyless = findPromotedWithoutKey(analysis) !== null;
  const asSecond = `as a second primary, ${isKeyless ? 'without the leader key' : 'after another node was promoted'}`;
  if (late === lost.length) return `${missing(late)}: ${nodes || 'a node'} acknowledged ${them} ${when} ${asSecond}.`;
  const promoted = leadership.change
    ? `, and ${leadership.after ?? 'the new leader'} was promoted without ${them}`
    : '';
  return (
    `${missing(lost.length)}: ` +
    `${nodes === '' ? 'the leader' : nodes} acknowledged ${them} ${when}${mode}${promoted}.` +
    (late === 0 ? '' : ` It took ${late} of them ${asSecond}.`)
  );
}

/** "37 acknowledged writes are missing". */
function missing(count: number): string {
  return `${plural(count, 'acknowledged write is', 'acknowledged writes are')} missing`;
}

/**
 * Judges the loss of each leader against what asynchronous replication allows: maximum_lag_on_failover plus the WAL of
 * the last ttl, since a leader publishes its position only once a cycle (docs/replication_modes.rst).
 */
function judgeBounded(analysis: Analysis, expected: string): Finding {
  const { ledger, facts } = analysis;
  if (ledger.lost.length === 0) return pass(expected, '0');
  const { config } = facts;
  const evidence = firstIds(ledger.lost);
  const measured = plural(ledger.lost.length, 'write');
  const isLost = new Set(ledger.lost);
  const impossible = beyondReplication(analysis, isLost);
  if (impossible !== null) return fail(expected, measured, impossible, evidence);
  if (isLostWithSite(analysis)) return pass('what the standby cluster had not received', measured, evidence);
  const losses = ofEachLeader(ledger.lost).map((lost) => config && lossOf(facts.allWrites.acks, lost, isLost, config));
  const known = losses.filter((loss) => loss !== null);
  // The loss that goes furthest beyond its bound, or comes closest to it.
  const [worst] = known.sort((a, b) => b.lostBytes - b.boundBytes - (a.lostBytes - a.boundBytes));
  if (!worst || known.length < losses.length) {
    return inconclusive(
      expected,
      measured,
      'without the WAL positions of the writes the bound cannot be computed',
      evidence,
    );
  }
  const { lostBytes, boundBytes } = worst;
  const expectation = `≤ ${formatBytes(boundBytes)} of WAL (maximum_lag_on_failover + the WAL of the last ttl)`;
  const found = `${measured}, ${formatBytes(lostBytes)} of WAL${losses.length > 1 ? ' with one leader' : ''}`;
  return lostBytes <= boundBytes
    ? pass(expectation, found, evidence)
    : fail(expectation, found, describeLoss(analysis), evidence);
}

/**
 * Describes a loss that asynchronous replication does not explain; null: there is none. Either the final leader was
 * never promoted, so it was not promoted without the writes. Or a later write of the same timeline survived: it began
 * after the lost one was acknowledged, and a replica receives WAL in order.
 */
function beyondReplication({ ledger, facts, leadership }: Analysis, isLost: ReadonlySet<Write>): string | null {
  const { timelineBefore, timelineAfter, change } = leadership;
  if (ledger.isWiped) return `${missing(ledger.lost.length)}: every data directory is empty.`;
  if (timelineBefore !== null && timelineBefore === timelineAfter) {
    const why = change ? `since the cluster went back to timeline ${timelineAfter}` : 'although no node was promoted';
    return `${missing(ledger.lost.length)} ${why}.`;
  }
  /** By leader: when its last write that survived began. */
  const survivedMs = new Map<string, number>();
  for (const ack of facts.allWrites.acks) {
    if (ack.timeline === undefined || isLost.has(ack)) continue;
    const leader = leaderOf(ack);
    survivedMs.set(leader, Math.max(ack.startMs, survivedMs.get(leader) ?? 0));
  }
  const holes = ledger.lost.filter((write) => (survivedMs.get(leaderOf(write)) ?? 0) > write.t);
  if (holes.length === 0) return null;
  return (
    `${missing(holes.length)} before others of the same timeline that are there: asynchronous replication loses ` +
    'the end, not the middle.'
  );
}

/**
 * A leader is a node on a timeline: a node that has not heard of the timeline of a short-lived leader promotes to the
 * same number.
 */
function leaderOf({ timeline, node }: Write): string {
  return `${timeline ?? '?'} ${node ?? '?'}`;
}

/** The lost writes by the leader that acknowledged them: each failover may lose up to the bound. */
function ofEachLeader(lost: readonly Write[]): Write[][] {
  return [...Map.groupBy(lost, leaderOf).values()];
}

/**
 * The WAL that a leader lost, from the last acknowledged write that survived to the last one that was lost, and what
 * it may lose; null: a position is not known. The last ttl ends with the last lost write, not with the fault: a leader
 * that is cut off takes writes until its lease is over.
 */
function lossOf(
  acks: readonly Write[],
  lost: readonly Write[],
  isLost: ReadonlySet<Write>,
  { patroni: { ttlMs, maximumLagOnFailoverBytes } }: EffectiveConfig,
): { lostBytes: number; boundBytes: number } | null {
  const [first, last] = [lost[0], lost.at(-1)];
  if (!first || !last) return null;
  const survivor = acks.findLast((ack) => ack.t < first.t && !isLost.has(ack));
  const oldest = acks.find((ack) => ack.t >= last.t - ttlMs && leaderOf(ack) === leaderOf(last));
  const lostBytes = walBetween(survivor?.lsn ?? first.lsn, last.lsn);
  const writtenBytes = walBetween(oldest?.lsn, last.lsn);
  if (lostBytes === null || writtenBytes === null) return null;
  return { lostBytes, boundBytes: maximumLagOnFailoverBytes + writtenBytes };
}

/** The WAL in bytes between two positions; null: one is not known. */
function walBetween(fromLsn: string | undefined, toLsn: string | undefined): number | null {
  const [from, to] = [lsnBytes(fromLsn), lsnBytes(toLsn)];
  return from === null || to === null ? null : Math.max(0, to - from);
}
