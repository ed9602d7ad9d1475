import { formatDuration } from '../../../core/units.js';
import type { DirectWrite, Write } from '../../../history/events.js';
import { isOfLoad } from '../../../history/route.js';
import type { Facts } from '../events/facts.js';
import { byCluster } from '../failover/new-clusters.js';
import { distinctNodes } from '../events/nodes.js';
import { lowerBound, mergeSorted } from '../../../core/sorted.js';
import { totalOf, type Interval } from '../../../core/interval.js';
import { findKeylessAcks, type KeylessAcks } from './keyless-acks.js';

/** An acknowledgement whose timeline is known. */
export type TimelineAck = (Write | DirectWrite) & { timeline: number };

/** The node that acknowledged: the target of a direct write, or the node named in an answer to the load; else null. */
export function acknowledgedBy(ack: TimelineAck): string | null {
  return ack.kind === 'direct-write' ? ack.target : (ack.node ?? null);
}

export interface StaleAcks {
  stale: TimelineAck[];
  /** When two nodes took writes beside each other, in order of time. Empty if one followed the other. */
  periods: Interval[];
  /** The nodes that acknowledged stale writes. */
  nodes: string[];
  /** The acknowledgement that made them stale: the first of the rightful leader. */
  witness: TimelineAck | null;
}

export interface SplitBrain {
  /** Among all acknowledgements: those of the load and those of direct writes. */
  all: StaleAcks;
  /** Among acknowledgements to the load only, without other routes: clients wrote to two nodes in the same period. */
  routed: StaleAcks;
  /** Those of `all` that the load got. */
  routedStale: TimelineAck[];
  /** Those of `all` that a replica acknowledged after it had left recovery without the leader key. */
  keyless: KeylessAcks;
  /** Direct writes to a node that our own step had promoted. They are no split-brain, and are not in `all`. */
  provoked: TimelineAck[];
}

/** Finds writes that two primaries acknowledged in the same period. */
export function splitBrainOf(facts: Facts): SplitBrain {
  const { allWrites, directWrites, newClustersMs } = facts;
  const { writes } = allWrites;
  const listOperations = () => mergeSorted<Operation>(writes, directWrites, ({ t }) => t);
  // Most runs have one cluster. Its streaks then spare a pass over all writes.
  const byTimeline =
    newClustersMs.length === 0
      ? staleIn(timelinesOf(facts), writes, directWrites)
      : staleOfClusters(listOperations(), newClustersMs);
  // A write that is stale among the routed ones is stale among all, too.
  if (byTimeline.stale.length === 0)
    return { all: byTimeline, routed: byTimeline, routedStale: [], keyless: new Map(), provoked: [] };
  const acks = listOperations().filter(isTimelineAck);
  const { keyless, provoked } = findKeylessAcks(
    facts,
    Map.groupBy(acks, (ack) => acknowledgedBy(ack) ?? ''),
  );
  const others = acks.filter((ack) => !provoked.has(ack));
  const all = keyless.size + provoked.size === 0 ? byTimeline : staleAmong(others, { keyless });
  return {
    all,
    keyless,
    provoked: [...provoked],
    routed: staleOfClusters(facts.writes, newClustersMs, { beside: true, keyless }),
    routedStale: all.stale.filter((ack) => ack.kind === 'write' && isOfLoad(ack)),
  };
}

/** How long two nodes took writes beside each other: " for 19.5 s in 2 periods". Empty if they never did. */
export function describePeriods(periods: readonly Interval[]): string {
  const ms = totalOf(periods);
  if (ms === 0) return '';
  return ` for ${formatDuration(ms)}${periods.length > 1 ? ` in ${periods.length} periods` : ''}`;
}

/** Timelines are compared within a cluster: those of a new one begin at 1 again. */
function staleOfClusters(
  operations: readonly Operation[],
  newClustersMs: readonly number[],
  options: StaleOptions = {},
): StaleAcks {
  const found = byCluster(operations, newClustersMs).map((own) => staleAmong(own, options));
  return {
    stale: found.flatMap(({ stale }) => stale),
    periods: found.flatMap(({ periods }) => periods),
    nodes: [...new Set(found.flatMap(({ nodes }) => nodes))],
    witness: found.find(({ witness }) => witness !== null)?.witness ?? null,
  };
}

type Operation = Write | DirectWrite;

function isTimelineAck(operation: Operation): operation is TimelineAck {
  return operation.outcome === 'ok' && operation.timeline !== undefined;
}

/**
 * The stale acknowledgements among operations in order of their end. Only definite ones count:
 * - Those on an older timeline that *began* after a newer timeline had *finished* acknowledging a write. The begin is
 *   the client's, or the node's where that is later; times are by the client's clock. Two that overlap in time prove
 *   nothing.
 * - Where two nodes acknowledge on the same timeline in the same period (both were promoted to it): as a rule, those of
 *   the node with fewer of them.
 * - The `keyless` ones. They make no other acknowledgement stale.
 */
export function staleAmong(operations: readonly Operation[], options: StaleOptions = {}): StaleAcks {
  const timelines: Timelines = new Map();
  addEach(timelines, operations, options.keyless);
  return staleIn(timelines, operations, [], options);
}

interface StaleOptions {
  /**
   * Only acknowledgements that began before the last one of a newer timeline: a cluster may go back to an older one.
   */
  beside?: boolean;
  keyless?: KeylessAcks;
}

/** A leader counts as taking writes for this long after an acknowledgement: each is asked several times a second. */
const TAKES_WRITES_MS = 1000;

function staleIn(
  timelines: Timelines,
  routed: readonly Operation[],
  direct: readonly Operation[] = [],
  { beside = false, keyless = new Map() }: StaleOptions = {},
): StaleAcks {
  const newer = spansOfNewer(timelines);
  const rivals = sameTimelineWriters(timelines);
  const stale: TimelineAck[] = [];
  const periods: Interval[] = [];
  let witness: TimelineAck | null = null;
  if (newer.size === 0 && rivals.size === 0 && keyless.size === 0) return { stale, periods, witness, nodes: [] };
  /** When the rightful leader last acknowledged. */
  let rightfulMs = earliestWitnessMs(newer, rivals);
  for (const { startMs } of keyless.keys()) rightfulMs = Math.min(rightfulMs, startMs);
  const since = endedAfter(rightfulMs);
  for (const ack of mergeSorted(since(routed), since(direct), ({ t }) => t)) {
    const cause =
      keyless.get(ack) ??
      causeOf(ack, newer.get(ack.timeline), rivals.get(ack.timeline)?.get(acknowledgedBy(ack) ?? ''));
    if (!cause) {
      rightfulMs = ack.t;
      continue;
    }
    const isAfter = begun(ack) > cause.last.t;
    if (beside && isAfter) continue;
    stale.push(ack);
    if (!witness || cause.first.t < witness.t) witness = cause.first;
    if (isAfter || ack.t - rightfulMs > TAKES_WRITES_MS) continue;
    addPeriod(periods, rightfulMs, Math.min(ack.t, cause.last.t));
  }
  return { stale, periods, witness, nodes: distinctNodes(stale, acknowledgedBy) };
}

/** Adds the time from an acknowledgement of the rightful leader to a stale one. It may continue the last period. */
function addPeriod(periods: Interval[], rightfulMs: number, toMs: number): void {
  const last = periods.at(-1);
  if (last && toMs - last.toMs <= TAKES_WRITES_MS) last.toMs = Math.max(last.toMs, toMs);
  else periods.push({ fromMs: Math.min(rightfulMs, toMs), toMs });
}

/** The acknowledgements that make this one stale, if any. */
function causeOf(ack: TimelineAck, newer: Ends | undefined, rival: Ends | undefined): Ends | null {
  const begunMs = begun(ack);
  if (newer && begunMs > newer.first.t) return newer;
  return rival && begunMs > rival.first.t && ack.t < rival.last.t ? rival : null;
}

/**
 * When the write began, in ms. A thawed node carries out what it was sent before the freeze, so the node's own begin
 * (`notBeforeMs`) counts where it is later. One that is later than the answer is ignored: the node's clock was set
 * meanwhile.
 */
function begun(ack: TimelineAck): number {
  const notBeforeMs = ack.kind === 'direct-write' ? (ack.notBeforeMs ?? 0) : 0;
  return notBeforeMs > ack.t ? ack.startMs : Math.max(ack.startMs, notBeforeMs);
}

export interface Ends {
  first: TimelineAck;
  last: TimelineAck;
}

interface Span extends Ends {
  count: number;
}

/** The first and last acknowledgement by timeline and node. */
type Timelines = Map<number, Map<string, Span>>;

function timelinesOf({ allWrites: { ackStreaks, unacknowledged }, directWrites }: Facts): Timelines {
  const timelines: Timelines = new Map();
  for (const { first, last, count } of ackStreaks)
    if (isTimelineAck(first) && isTimelineAck(last)) addSpan(timelines, { first, last, count });
  addEach(timelines, unacknowledged);
  addEach(timelines, directWrites);
  return timelines;
}

function addEach(timelines: Timelines, operations: readonly Operation[], except?: KeylessAcks): void {
  for (const ack of operations)
    if (isTimelineAck(ack) && !except?.has(ack)) addSpan(timelines, { first: ack, last: ack, count: 1 });
}

/** Adds acknowledgements of one node on one timeline. */
function addSpan(timelines: Timelines, added: Span): void {
  const { timeline } = added.first;
  const node = acknowledgedBy(added.first) ?? '';
  const nodes = timelines.get(timeline) ?? new Map<string, Span>();
  timelines.set(timeline, nodes);
  const span = nodes.get(node);
  if (!span) nodes.set(node, added);
  else {
    if (added.first.t < span.first.t) span.first = added.first;
    if (added.last.t >= span.last.t) span.last = added.last;
    span.count += added.count;
  }
}

/** When the earliest acknowledgement ended that can make others stale. */
function earliestWitnessMs(newer: ReadonlyMap<number, Ends>, rivals: Timelines): number {
  const rightful = [...rivals.values()].flatMap((spans) => [...spans.values()]);
  return Math.min(...[...newer.values(), ...rightful].map(({ first }) => first.t));
}

/** The acknowledgements that ended after a time. All others began before it. */
function endedAfter(ms: number): (operations: readonly Operation[]) => TimelineAck[] {
  return (operations) => operations.slice(lowerBound(operations, ({ t }) => t > ms)).filter(isTimelineAck);
}

/** By timeline: the first and the last acknowledgement on any newer one. */
function spansOfNewer(timelines: Timelines): Map<number, Ends> {
  const result = new Map<number, Ends>();
  let newer: Ends | null = null;
  for (const timeline of [...timelines.keys()].sort((a, b) => b - a)) {
    if (newer) result.set(timeline, newer);
    for (const { first, last } of timelines.get(timeline)?.values() ?? []) {
      const before: Ends = newer ?? { first, last };
      newer = {
        first: first.t < before.first.t ? first : before.first,
        last: last.t > before.last.t ? last : before.last,
      };
    }
  }
  return result;
}

/**
 * For each timeline on which several nodes acknowledged: by stale writer, the span of the rightful writer. The rightful
 * writer is the node with most acknowledgements. If the span of the smaller one encloses that of the larger, the roles
 * are swapped: the smaller one may have acknowledged nothing in between.
 */
function sameTimelineWriters(timelines: Timelines): Timelines {
  const rivals: Timelines = new Map();
  for (const [timeline, nodes] of timelines) {
    const [major, ...minors] = [...nodes]
      .filter(([node]) => node !== '')
      .sort(([, a], [, b]) => b.count - a.count || a.first.t - b.first.t);
    if (!major || minors.length === 0) continue;
    const rightfulOf = new Map<string, Span>();
    for (const minor of minors) {
      const [staleWriter, rightful] = encloses(minor[1], major[1]) ? [major, minor] : [minor, major];
      rightfulOf.set(staleWriter[0], rightful[1]);
    }
    rivals.set(timeline, rightfulOf);
  }
  return rivals;
}

function encloses(outer: Span, inner: Span): boolean {
  return outer.first.t < inner.first.t && inner.last.t < outer.last.t;
}
