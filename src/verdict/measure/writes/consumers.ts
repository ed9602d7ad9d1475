import { formatDuration } from '../../../core/units.js';
import type { ConsumerRead, ConsumerState, Waited } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import type { Ledger } from './ledger.js';
import type { Milestones } from '../failover/milestones.js';
import { RowDifference } from './row-difference.js';
import { lastBefore } from '../../../core/sorted.js';
import { obstacleOf } from '../rejoin/stuck-node.js';
import type { ConsumerCopy } from '../results.js';
import type { Analysis } from '../analysis.js';
import { describeFreeze, freezeOf } from '../outage/unanswered.js';
import { findMax } from '../../../core/extremes.js';

/** A copy of the ledger outside the cluster, against that of the final leader. */
export interface ConsumerFacts extends Pick<ConsumerCopy, 'node' | 'maxLagMs' | 'resumedMs'> {
  /** Null: it could not be read. */
  read: ConsumerRead | null;
  /** Null where one of both ledgers could not be read. */
  difference: { missed: RowDifference; ahead: RowDifference; doubled: number } | null;
  /** The wait in which it was still following, and did not reach the leader: what it lacks may yet come. */
  unfinished: Waited | null;
  /** Why it made no progress while the run waited for it, as a clause; null: it did, or had caught up. */
  stuck: string | null;
  /** The known bug behind that. */
  bug?: string;
}

export function consumersOf(analysis: Analysis): ConsumerFacts[] {
  const { facts, ledger, milestones } = analysis;
  return facts.consumerNodes.map((node) => {
    const read = facts.consumerReads.findLast((each) => each.node === node && each.ok) ?? null;
    const states = facts.consumerStates.filter((each) => each.node === node);
    return {
      node,
      read,
      difference: read && differenceOf(read, ledger),
      ...progressOf(analysis, node, states),
      maxLagMs: maxLagOf(facts, states),
      resumedMs: resumedOf(facts, states, milestones),
    };
  });
}

/** The counts of a copy, for run.json. */
export function copyOf({ node, read, difference, maxLagMs, resumedMs }: ConsumerFacts): ConsumerCopy {
  return {
    node,
    rows: read?.rows ?? null,
    missed: difference?.missed.count ?? null,
    doubled: difference?.doubled ?? null,
    ahead: difference?.ahead.count ?? null,
    maxLagMs,
    resumedMs,
  };
}

function differenceOf(read: ConsumerRead, { truth }: Ledger): ConsumerFacts['difference'] {
  if (!truth) return null;
  const [own, leaders] = [read.present ?? {}, truth.present ?? {}];
  const times = new Map((truth.duplicated ?? []).map(({ writer, seq, times: n }) => [`${writer}/${seq}`, n]));
  const doubled = (read.duplicated ?? []).filter((row) => row.times > (times.get(`${row.writer}/${row.seq}`) ?? 1));
  return {
    missed: new RowDifference(leaders, own),
    ahead: new RowDifference(own, leaders),
    doubled: doubled.length,
  };
}

/** One that got no row in the second half of a vain wait is stuck, connected or not: what it lacks does not come. */
function progressOf(
  analysis: Analysis,
  node: string,
  states: readonly ConsumerState[],
): Pick<ConsumerFacts, 'unfinished' | 'stuck' | 'bug'> {
  const { facts } = analysis;
  const wait = facts.waits.findLast(({ what }) => what === 'consumer-caught-up');
  if (!wait || wait.reached) return { unfinished: null, stuck: null };
  const halfMs = (wait.fromMs + wait.t) / 2;
  const late = states.filter(({ t }) => t >= halfMs);
  const since = states.find(({ newestSentMs }) => newestSentMs === late.at(-1)?.newestSentMs);
  if (!since || since.t > halfMs) return { unfinished: wait, stuck: null };
  const why = obstacleOf(facts, node, since.t)?.reason ?? describeConnection(late);
  const stuck = `no row arrived for ${formatDuration(wait.t - since.t)}, and ${why}`;
  // Its worker began to connect after the last look that found it otherwise.
  const startMs = states.findLast(({ t, connecting }) => t <= wait.t && !connecting)?.t ?? wait.t;
  const freeze = startMs < halfMs && freezeOf({ startMs, t: wait.t, port: 'write' }, analysis);
  if (!freeze) return { unfinished: null, stuck };
  return { unfinished: null, stuck: `${stuck}, frozen by ${describeFreeze(freeze)}`, bug: freeze.found.bug.id };
}

function describeConnection(states: readonly ConsumerState[]): string {
  if (states.every(({ connecting }) => connecting === true))
    return 'its worker still waits for an answer to its connection';
  return states.every(({ connected }) => connected)
    ? 'its worker runs but applies nothing'
    : 'it is not connected to the leader';
}

/** How far the newest row of the copy was behind the newest acknowledged write, by the times when they were sent. */
function lagOf({ acks }: Facts, { t, newestSentMs }: ConsumerState): number {
  const newest = lastBefore(acks, (ack) => ack.t > t);
  return newest === undefined ? 0 : Math.max(0, newest.startMs - (newestSentMs ?? 0));
}

function maxLagOf(facts: Facts, states: readonly ConsumerState[]): number | null {
  const since = states.filter(({ t }) => t >= (facts.firstFaultMs ?? 0));
  return since.length === 0 ? null : findMax(since.map((state) => lagOf(facts, state)));
}

/** Rows come in the order of their commits: with the first row of the new leader, all before it are there. */
function resumedOf(facts: Facts, states: readonly ConsumerState[], { T8 }: Milestones): number | null {
  const first = T8 && facts.acks.find(({ id }) => id === T8.event);
  if (!first) return null;
  // The row holds its time in whole microseconds.
  const resumed = states.find(({ t, newestSentMs }) => t >= first.t && (newestSentMs ?? 0) + 0.001 >= first.startMs);
  return resumed ? resumed.t - first.t : null;
}
