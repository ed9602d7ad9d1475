import { formatDuration } from '../../../core/units.js';
import type { LogLine, LogTag } from '../../../history/events.js';
import { HOLDUP_LINES, readHoldupLine, type HoldupLine } from '../../../history/holdup-lines.js';
import type { Analysis } from '../analysis.js';
import { formatList } from '../../../core/words.js';
import { isLeftOutOfSyncKey } from '../cluster/sync-key.js';
import type { Facts } from '../events/facts.js';
import { grouped } from '../../../core/grouped.js';
import { durationOf, longest, type Interval } from '../../../core/interval.js';
import type { FailoverFacts } from './failovers.js';
import { holderAt, isPrimary, sawLeaderKey } from './leader.js';
import { missedPromotion } from './promotion.js';
import { findLateHealMs } from '../events/heals.js';

/** What kept one node from leading while no node served as the leader. */
export interface Holdup {
  node: string;
  kind: Kind;
  /** The member to which it gave way. */
  other?: string;
  /** With the kind `silent`: the whole time in which its Patroni did not answer, up to the end of the load. */
  silence?: Interval;
  /** The id of the event that shows it. */
  event: number;
}

/** Lines whose tag alone tells. Damage comes before all that Patroni says, and errors of the DCS after it. */
const BY_TAG = ['data-unusable', 'data-damaged', 'dcs-error'] as const satisfies readonly LogTag[];
type Kind = HoldupLine['kind'] | (typeof BY_TAG)[number] | 'not-synchronous' | 'silent';
const RANKS: readonly string[] = ['data-unusable', 'data-damaged', ...Object.keys(HOLDUP_LINES), 'dcs-error'];

/** Each fits one node and several. The other kinds are passing steps, or name no reason: their quotes say as much. */
const PREDICATES: Readonly<Partial<Record<Kind, string>>> = {
  'data-unusable': 'had a data directory that is incomplete or belongs to another cluster',
  'data-damaged': 'had damaged data',
  'empty-data': 'waited with an empty data directory for a leader to bootstrap from',
  'no-data-access': 'could not read the data directory',
  'pre-promote': 'failed in the pre_promote script',
  paused: 'did nothing in pause mode',
  nofailover: 'had the tag nofailover or failover_priority 0',
  watchdog: 'had no usable watchdog',
  lag: 'exceeded the allowed lag (maximum_lag_on_failover)',
  timeline: 'did not pass check_timeline',
  unreachable: 'did not answer the leader',
  'primary-alive': 'still saw a primary on OTHER',
  behind: 'had less WAL than OTHER',
  priority: 'had a lower failover_priority than OTHER',
  'no-quorum': 'found too few standbys for the quorum',
  'start-failed': 'failed to start PostgreSQL',
  'not-synchronous': 'had no place among the synchronous standbys',
  'dcs-error': 'got errors from the DCS',
};

/** A shorter election needs no reason: a request to a dead member alone takes 2 s. */
export const SLOW_ELECTION_MS = 5000;
/** A cycle of Patroni may take this much longer than loop_wait. */
const CYCLE_WORK_MS = 3000;

/**
 * Why no node led during the worst outage of writes. Empty where a failover took its usual course, which its phases
 * explain, and where the leader served and something else kept the writes from it.
 */
export function holdupsOf(analysis: Analysis): Holdup[] {
  const { facts, outage, failovers } = analysis;
  const { worst } = outage;
  if (!worst || !sawLeaderKey(analysis)) return [];
  const changes = failovers.filter(
    ({ leadership: { change } }) => change && isWithin(change, worst) && !missedPromotion(facts, change),
  );
  const last = changes.at(-1);
  if (last && !outage.neverEnded) return holdupsOfElection(analysis, last);
  const time = { fromMs: last?.leadership.change?.t ?? worst.fromMs, toMs: worst.toMs };
  const leader =
    last?.leadership.after ?? facts.leaderKeys.findLast(({ op, t }) => op === 'put' && t <= time.fromMs)?.holder;
  const away = spansOf(facts.probesByNode.get(leader ?? '') ?? [], (probe) => !isPrimary(probe), time);
  const isLeaderless = holderAt(facts.leaderKeys, time.toMs) === null;
  // The route may need longer than the leader did, but an outage that never ended needs a cause that lasts.
  const explains = (span: Interval): boolean =>
    outage.neverEnded ? span.toMs === time.toMs && isMostOf(span, time) : 4 * durationOf(span) > durationOf(time);
  return isLeaderless || away.some(explains) ? holdupsIn(analysis, time) : [];
}

/** Why the leader key was free for longer than an election takes; empty if it was not. */
export function holdupsOfElection(
  run: Pick<Analysis, 'facts' | 'heals'>,
  { milestones: { T3, T4 }, predictions }: Pick<FailoverFacts, 'milestones' | 'predictions'>,
): Holdup[] {
  const usualMs = Math.max(SLOW_ELECTION_MS, predictions?.phases.election.maxMs ?? 0);
  return T3 && T4 && T4.atMs - T3.atMs > usualMs ? holdupsIn(run, { fromMs: T3.atMs, toMs: T4.atMs }) : [];
}

/** For each node: that its Patroni was silent for most of the time, or else what was last said of it. */
function holdupsIn({ facts, heals }: Pick<Analysis, 'facts' | 'heals'>, time: Interval): Holdup[] {
  const logs = facts.logs.filter((log) => isWithin(log, time));
  // To give way after the heal that ended most of that time is part of the recovery, and no holdup.
  const healMs = (time.toMs < facts.load.toMs ? findLateHealMs(heals, time) : undefined) ?? Infinity;
  const cycleMs = (facts.config?.patroni.loopWaitMs ?? 0) + CYCLE_WORK_MS;
  // To give way to a member that then takes the key ends an election. It does not say why the key was free until then.
  const isWonSoon = (other: string | undefined, log: LogLine): boolean =>
    other !== undefined &&
    facts.leaderKeys.some(({ op, holder, t }) => op === 'put' && holder === other && t >= log.t && t < log.t + cycleMs);
  const said = logs
    .flatMap((log) => readHoldup(log, facts) ?? [])
    .filter(({ holdup, log }) => !isWonSoon(holdup.other, log) && !(givesWay(holdup) && log.t > healMs));
  return facts.patroniNodes.flatMap((node): Holdup[] => {
    const own = said.filter(({ holdup }) => holdup.node === node);
    const states = facts.members.filter((member) => member.node === node);
    const silence = longest(spansOf(states, ({ reachable }) => !reachable, time));
    // A Patroni that logs is running, whatever keeps its answers from us.
    const isAtWork = (during: Interval): boolean =>
      own.some(({ log }) => log.node === node && isWithin(log, during)) ||
      facts.decisions.some((line) => line.node === node && isWithin(line, findMiddle(during)));
    if (silence && isMostOf(silence, time) && !isAtWork(silence)) {
      const all = spansOf(states, ({ reachable }) => !reachable, facts.load);
      const { fromMs, toMs } = all.find(({ id }) => id === silence.id) ?? silence;
      return [{ node, kind: 'silent', silence: { fromMs, toMs }, event: silence.id }];
    }
    // After a failed pre_promote, Patroni keeps out of the election for ttl, and calls itself not the healthiest.
    const lastCycle = own.filter(
      ({ log, holdup }) => holdup.kind === 'pre-promote' || log.t > (own.at(-1)?.log.t ?? 0) - cycleMs,
    );
    const [telling] = lastCycle.toReversed().sort((a, b) => a.rank - b.rank);
    return telling ? [telling.holdup] : [];
  });
}

function givesWay({ kind, other }: Holdup): boolean {
  return other !== undefined || kind === 'not-healthiest';
}

/** A Patroni that starts or ends logs without answering, so only the middle of a silence tells. */
function findMiddle(time: Interval): Interval {
  return { fromMs: time.fromMs + durationOf(time) / 4, toMs: time.toMs - durationOf(time) / 4 };
}

function readHoldup(log: LogLine, facts: Facts): { log: LogLine; holdup: Holdup; rank: number } | null {
  const line = readHoldupLine(log.line);
  const kind = line?.kind ?? BY_TAG.find((tag) => tag === log.tag);
  if (kind === undefined) return null;
  const node = line?.about ?? log.node;
  const holdup: Holdup = {
    node,
    kind: kind === 'not-healthiest' && isLeftOutOfSyncKey(facts, node, log.t) ? 'not-synchronous' : kind,
    ...(line?.other !== undefined && { other: line.other }),
    event: log.id,
  };
  return { log, holdup, rank: RANKS.indexOf(kind) };
}

/** Whether every member said in the end that its data directory is empty, and none has answered a query since. */
export function hasLostAllData({ patroniNodes, logs, probesByNode, acks }: Facts): boolean {
  const isEmpty = (node: string): boolean => {
    const said = logs.findLast((log) => log.node === node && readHoldupLine(log.line)?.kind === 'empty-data');
    if (!said || said.t < (acks.at(-1)?.t ?? 0)) return false;
    return !probesByNode.get(node)?.some(({ t, outcome }) => t > said.t && outcome === 'ok');
  };
  return patroniNodes.length > 0 && patroniNodes.every(isEmpty);
}

/** One clause for each kind: "patroni2 and patroni3 exceeded …, and patroni1 ran …"; empty without any. */
export function describeHoldups(holdups: readonly Holdup[], facts: Facts): string {
  const proven = holdups.filter(({ kind }) => kind === 'silent' || kind in PREDICATES);
  const groups = [...grouped(proven, ({ kind, other }) => `${kind} ${other}`).values()];
  const clauses = groups.sort((a, b) => b.length - a.length).map((same) => describeSame(same, facts));
  return clauses.length < 2 ? (clauses[0] ?? '') : `${clauses.slice(0, -1).join(', ')}, and ${clauses.at(-1)}`;
}

function describeSame(same: readonly Holdup[], { patroniNodes, dcsKeys, load }: Facts): string {
  const [{ kind, other = '' }] = same as [Holdup];
  const isAll = same.length > 1 && same.length === patroniNodes.length;
  const nodes = formatList(same.map(({ node }) => node));
  if (kind === 'silent') {
    // Each silence covers most of one time, so they overlap.
    const silences = same.flatMap(({ silence }) => silence ?? []);
    const ms = Math.min(...silences.map(({ toMs }) => toMs)) - Math.max(...silences.map(({ fromMs }) => fromMs));
    const isExact = silences.every((one) => one.toMs < load.toMs && (isAll || durationOf(one) === ms));
    const length = `${isExact ? '' : 'at least '}${formatDuration(ms)}`;
    return `${isAll ? 'no Patroni answered' : `Patroni did not answer on ${nodes}`} for ${length}`;
  }
  const isKnown = isAll && kind === 'empty-data' && dcsKeys.findLast(({ key }) => key === 'initialize')?.op === 'put';
  const why = isKnown ? ', since the DCS still knows the cluster' : '';
  return `${isAll ? 'every node' : nodes} ${PREDICATES[kind]?.replace('OTHER', () => other)}${why}`;
}

/** The parts of a time in which the latest event fits, each with the id of its first event. */
function spansOf<T extends { id: number; t: number }>(
  events: readonly T[],
  fits: (event: T) => boolean,
  { fromMs, toMs }: Interval,
): (Interval & { id: number })[] {
  const spans: (Interval & { id: number })[] = [];
  let open: (typeof spans)[number] | null = null;
  for (const event of events) {
    if (!fits(event)) {
      if (open) open.toMs = Math.min(toMs, event.t);
      open = null;
    } else if (!open) {
      open = { id: event.id, fromMs: Math.max(fromMs, event.t), toMs };
      spans.push(open);
    }
  }
  return spans.filter((span) => durationOf(span) > 0);
}

function isMostOf(part: Interval, whole: Interval): boolean {
  return 2 * durationOf(part) > durationOf(whole);
}

function isWithin({ t }: { t: number }, { fromMs, toMs }: Interval): boolean {
  return t >= fromMs && t <= toMs;
}
