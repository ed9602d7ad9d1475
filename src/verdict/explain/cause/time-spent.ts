import type { ProgramSetting } from '../../../cluster/components/bound.js';
import { totalOf, type Interval } from '../../../core/interval.js';
import { formatBound, formatDuration } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { locateSetting } from '../../../scenario/file/locate-setting.js';
import type { Analysis } from '../../measure/analysis.js';
import { listTimesWithoutQuorum } from '../../measure/events/downtimes.js';
import { findLateHealMs } from '../../measure/events/heals.js';
import { listRestarts } from '../../measure/events/restarts.js';
import { shutdownsOf } from '../../measure/failover/held-shutdown.js';
import { holderAt } from '../../measure/failover/leader.js';
import { subtract, type OutageRecord } from '../../measure/outage/record.js';
import type { Timer } from '../../measure/outage/timers.js';
import { listShares } from '../../model/terms.js';
import { HANG_MS, isWithin } from './answers.js';
import { describeValue } from '../replaced-timers.js';

/** A part of an outage, as run.json has it. */
export interface TimeSpent {
  /** "waiting for the leader key", "unexplained" */
  of: string;
  ms: number;
  /** The name of the timer that ran in it. */
  timer?: string;
  /** How much longer that timer runs at its worst timing. */
  unusedMs?: number;
  /** Its settings with their values, where the run knows them: "ttl 30 s". */
  settings?: string[];
  /** Their lines in the user's files. */
  at?: string[];
}

/** A part of an outage with its times. */
export interface Stretch {
  of: string;
  times: Interval[];
  timer?: Timer | undefined;
  unusedMs: number;
  /** It belongs to every failover, or to the recovery, so its state tells little. */
  isRoutine?: boolean | undefined;
}

type Span = Interval & Pick<Stretch, 'of' | 'timer' | 'isRoutine'>;

/** A smaller share of an outage is not worth a line. */
const LEAST_SHARE = 0.05;
const MOST_LINES = 3;

/**
 * Divides an outage, up to the heal that ended it, among its timers and the spans between its milestones. Returns the
 * parts that matter, in order of time. Where spans overlap, the earlier one of the list gets the time.
 */
export function divideOutage(record: OutageRecord, analysis: Analysis): Stretch[] {
  const { end } = record;
  const timers = joinElection(record.timers);
  const ran = timers.map((timer): Span => {
    const { fromMs, toMs } = timer.used ?? { fromMs: 0, toMs: 0 };
    return {
      fromMs,
      toMs: Math.min(toMs, timer.overMs ?? toMs),
      of: `waiting for ${timer.of}`,
      timer,
      isRoutine: true,
    };
  });
  const healMs = end ? undefined : findLateHealMs(analysis.heals, record);
  // The milestones of a failover say nothing about reads, or about sessions that hang beyond it.
  const isOfWrites = record.kind === 'route';
  // A router that admits the same node again after the heal has not kept it out.
  const waitsForHeal = (end !== undefined || healMs !== undefined) && analysis.failovers.length === 0;
  const waitsForKey = timers.some(({ name }) => name === 'leader-key');
  const spans: Span[] = [
    ...(waitsForKey ? listTimesWithoutQuorum(analysis, record) : []).map((time) => {
      return { ...time, of: 'the DCS had no quorum' };
    }),
    ...ran.filter(({ timer }) => !timer?.isOfRouter),
    ...(healMs === undefined ? [] : [{ fromMs: healMs, toMs: Infinity, of: 'after the heal', isRoutine: true }]),
    ...(isOfWrites ? listNodeSpans(record, analysis) : []),
    // A router's checks begin with the leader key, and so run beside the promotion.
    ...(waitsForHeal ? [] : ran.filter(({ timer }) => timer?.isOfRouter)),
    ...(isOfWrites ? listKeySpans(record, analysis) : []),
    { fromMs: -Infinity, toMs: Infinity, of: (isOfWrites && describeDemotion(record, analysis)) || 'unexplained' },
  ];
  const unused = new Map(listShares(timers, ({ unusedMs }) => unusedMs));
  let left = subtract(record.parts, { fromMs: end && 'healMs' in end ? end.healMs : Infinity, toMs: Infinity });
  const leastMs = LEAST_SHARE * totalOf(left);
  const stretches = new Map<string, Stretch>();
  for (const { fromMs, toMs, of, timer, isRoutine } of spans) {
    const times = left
      .map((part) => ({ fromMs: Math.max(part.fromMs, fromMs), toMs: Math.min(part.toMs, toMs) }))
      .filter((part) => part.toMs > part.fromMs);
    if (times.length > 0) left = subtract(left, { fromMs, toMs });
    const same = stretches.get(of) ?? { times: [], unusedMs: 0 };
    const unusedMs = same.unusedMs + ((timer && !end && unused.get(timer)) || 0);
    stretches.set(of, { of, timer, isRoutine, times: [...same.times, ...times], unusedMs });
  }
  const findStartMs = ({ times, timer }: Stretch): number =>
    timer || times.length === 1 ? (times[0]?.fromMs ?? record.toMs) : (times.at(-1)?.fromMs ?? 0);
  return [...stretches.values()]
    .filter(({ times, unusedMs }) => totalOf(times) + unusedMs > leastMs)
    .sort((a, b) => findStartMs(a) - findStartMs(b));
}

/** A run does not show when the DCS's election ended and the leader key's time began, so the two are one part. */
function joinElection(timers: readonly Timer[]): Timer[] {
  return timers.flatMap((timer, index) => {
    if (timer.name === 'dcs-election' && timers[index + 1]?.name === 'leader-key') return [];
    const election = timers[index - 1];
    if (timer.name !== 'leader-key' || election?.name !== 'dcs-election' || !election.used || !timer.used) return timer;
    return {
      ...timer,
      of: `${election.of} and ${timer.of}`,
      settings: [...election.settings, ...timer.settings],
      used: { fromMs: election.used.fromMs, toMs: timer.used.toMs },
      unusedMs: election.unusedMs + timer.unusedMs,
    };
  });
}

/** What the leader's PostgreSQL was doing, by its own log and by the milestones of a failover. */
function listNodeSpans(outage: Interval, { facts, failovers }: Analysis): Span[] {
  const around = { fromMs: outage.fromMs - HANG_MS, toMs: outage.toMs + HANG_MS };
  const isOfLeader = ({ node, fromMs }: Interval & { node: string }): boolean =>
    holderAt(facts.leaderKeys, fromMs) === node;
  const promotions = failovers.flatMap(({ milestones: { T4, T6 }, leadership: { after } }) =>
    T4 && T6 ? { fromMs: T4.atMs, toMs: T6.atMs, of: `the promotion of ${after ?? 'the new leader'}` } : [],
  );
  const restarts = listRestarts(facts)
    .filter((one) => one.isInPlace && isOfLeader(one) && one.fromMs >= around.fromMs && one.toMs <= around.toMs)
    .map(({ node, isOrderly, ...time }) => {
      return { ...time, of: `${node} from its ${isOrderly ? 'shutdown' : 'crash recovery'} until it ran again` };
    });
  const shutdowns = shutdownsOf(facts)
    .filter(isOfLeader)
    .map(({ node, fromMs, toMs }) => {
      // A leader that is cut off shuts down for long, but writes do not wait for it once it has a successor.
      const taken = facts.leaderKeys.find(({ op, holder, t }) => op === 'put' && holder !== node && t > fromMs);
      return { fromMs, toMs: Math.min(toMs, taken?.t ?? Infinity), of: `the shutdown of ${node}` };
    });
  return [...promotions, ...restarts, ...shutdowns];
}

/** Names an outage that began with a demotion, and in which no other node took over. */
function describeDemotion({ fromMs }: Interval, { facts, leadership }: Analysis): string | undefined {
  const start = { fromMs: fromMs - HANG_MS, toMs: fromMs + HANG_MS };
  const demotion = facts.logs.find((log) => log.tag === 'demoting' && isWithin(log, start));
  return demotion && leadership.change === null ? `${demotion.node} had demoted itself` : undefined;
}

function listKeySpans(outage: OutageRecord, { facts: { leaderKeys }, failovers }: Analysis): Span[] {
  const free = leaderKeys.flatMap(({ op, t }, index) =>
    op === 'delete' ? { fromMs: t, toMs: leaderKeys[index + 1]?.t ?? Infinity, of: 'no node had the leader key' } : [],
  );
  const routing = failovers.flatMap(({ milestones: { T6, T7 } }) =>
    T6 && T7 ? { fromMs: T6.atMs, toMs: T7.atMs, of: 'until the route led to the new leader' } : [],
  );
  // What a key outlasts of its own timer is unexplained.
  const isTimed = outage.timers.some(({ name }) => name === 'leader-key');
  const lost = leaderKeys.find((key) => !isTimed && key.op === 'delete' && isWithin(key, outage));
  const held = lost && { fromMs: outage.fromMs, toMs: lost.t, of: 'until the leader key was gone', isRoutine: true };
  return [...free, ...routing, ...(held ? [held] : [])];
}

/** Gives a part its timer's settings, with their values and the user's lines. */
export function summarizeStretch({ of, times, timer, unusedMs }: Stretch, analysis: Analysis): TimeSpent {
  const { facts, scenario } = analysis;
  const ms = Math.round(totalOf(times));
  if (!timer) return { of, ms };
  const settings = timer.settings.map((one) => {
    const value = formatValue(one, facts.config);
    return value === undefined ? one.name : `${one.name} ${describeValue(analysis, one.name, value)}`;
  });
  const lines = timer.settings.map((one) => locateSetting(scenario, one));
  const all = [...new Set(lines.flat())];
  const at = all.length > MOST_LINES ? [...new Set(lines.flatMap((own) => own[0] ?? []))] : all;
  return {
    of,
    ms,
    timer: timer.name,
    unusedMs: Math.round(unusedMs),
    settings: [...new Set(settings)],
    ...(at.length > 0 && { at }),
  };
}

function formatValue({ program, name }: ProgramSetting, config: EffectiveConfig | null): string | undefined {
  const { patroni, haproxy, pgbouncer, pooler, vip, dcs } = config ?? {};
  const counts: Record<string, number | undefined> = {
    'HAProxy rise': haproxy?.rwRise,
    'HAProxy fall': haproxy?.fall,
    'keepalived rise': vip?.vrrp?.rise,
    'keepalived fall': vip?.vrrp?.fall,
  };
  const timesMs: Record<string, number | undefined> = {
    'Patroni ttl': patroni?.ttlMs,
    'Patroni loop_wait': patroni?.loopWaitMs,
    'Patroni retry_timeout': patroni?.retryTimeoutMs,
    'Patroni primary_race_backoff': patroni?.raceBackoffMs,
    'HAProxy inter': haproxy?.interMs,
    'HAProxy fastinter': haproxy?.fastinterMs,
    'HAProxy downinter': haproxy?.downinterMs,
    'HAProxy timeout check': haproxy?.timeoutCheckMs,
    'PgBouncer server_login_retry': pooler?.loginRetryMs ?? pgbouncer?.serverLoginRetryMs,
    'etcd election-timeout': dcs?.electionMs,
    'keepalived interval': vip?.vrrp?.intervalMs,
    'keepalived advert_int': vip?.vrrp?.advertMs,
    'keepalived preempt_delay': vip?.vrrp?.preemptDelayMs,
    'vip-manager interval': vip?.vipManagerIntervalMs,
  };
  const ms = timesMs[`${program} ${name}`];
  if (ms === 0) return '0 s';
  return ms === undefined ? counts[`${program} ${name}`]?.toString() : formatBound(ms);
}

/** The length of a part. A timer that this run was spared has none. */
export function formatTimeSpent({ ms }: TimeSpent): string {
  return ms === 0 ? '0 s' : formatDuration(ms);
}

/** All of a part but its length: "waiting for the leader key, at worst 30.0 s: ttl 30 s (db1.yml:10)". */
export function describeTimeSpent({ of, ms, unusedMs = 0, settings = [], at }: TimeSpent): string {
  const worst = unusedMs > LEAST_SHARE * ms ? `, at worst ${formatDuration(ms + unusedMs)}` : '';
  return `${of}${worst}${settings.length > 0 ? `: ${settings.join(', ')}` : ''}${at ? ` (${formatList(at)})` : ''}`;
}
