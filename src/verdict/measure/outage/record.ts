import type { DurationRange } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { locateSetting } from '../../../scenario/file/locate-setting.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import type { Delay } from '../harness/delay.js';
import { totalOf, type Interval } from '../../../core/interval.js';
import { listShares } from '../../model/terms.js';
import type { Timer } from './timers.js';

/** What one failure has cost one sender of requests. `compare.ts` holds it against a limit. */
export interface OutageRecord extends Interval {
  /** The name of a route, a driver or a service. */
  sender: string;
  /** `route`: its writes. `sessions`: some sessions of a route's pool, or a connection without a timeout, while others worked. */
  kind: 'route' | 'reads' | 'sessions' | 'driver' | 'service';
  /** The outages that followed each other so closely that they count as one. */
  parts: readonly Interval[];
  /** The least and the most that their sum can have been. */
  between: DurationRange;
  /** Only their unused parts make the worst case longer than the measurement. */
  timers: readonly Timer[];
  /** How much of it the cluster's own work can take, which a busy machine slows. */
  workMs: number;
  /** The least that the fault costs, beside what the timers show. Absent if nothing shows that the fault caused it. */
  leastMs?: number | undefined;
  /** Absent if the requests came back by themselves. */
  end?: OutageEnd | undefined;
  /** Our heal ended the outage, and the limit in force allows for that. It has no exact length all the same. */
  isHealExcused?: true;
  /** By how much the harness itself was late, where that affects these times. */
  lateMs?: number | undefined;
  evidence: number[];
}

/**
 * - `never`: they were still down when the load ended.
 * - `cut-short`: they were still down when the run stopped watching.
 * - `endless`: only our heal ended the outage, after the cluster had had time to act.
 * - `healed`: our heal came sooner than that.
 *
 * With any of them, the outage has no length: it took at least as long as was measured.
 */
export type OutageEnd = { kind: 'never' | 'cut-short' } | HealEnd;

export type EndKind = OutageEnd['kind'];

/** Whether the requests had not come back when the run stopped watching. */
export function isStillDown(end: string | undefined): boolean {
  return end === 'never' || end === 'cut-short';
}

export interface HealEnd {
  kind: 'endless' | 'healed';
  healMs: number;
  /** How long the fault had lasted by then. */
  faultMs: number;
  /** The scenario has waited for a failover in it, so its author did not plan for the heal to end it. */
  isUntilFailover: boolean;
}

/** A record as run.json has it. */
export interface OutageSummary extends Pick<OutageRecord, 'sender' | 'kind' | 'fromMs' | 'toMs'> {
  /** If several outages count as this one: the longest of them, in order of time. */
  parts?: Interval[];
  /** The part of `worstMs` that timers and the fault make certain on any machine. */
  floorMs: number;
  measuredMs: number;
  /** `measuredMs`, and the part of each timer that this run happened not to use. */
  worstMs: number;
  unused: UnusedTimer[];
  end?: EndKind;
  /** A wait that this run was spared, and that would not have ended. `worstMs` holds only where it does end. */
  endlessWait?: string;
}

/** A term of the sum that leads from the measurement to the worst case. */
export interface UnusedTimer {
  of: string;
  ms: number;
  /** As a clause: "if the leader fails right after renewing its key". */
  when?: string | undefined;
  /** The setting that decides most of it, and the user's line or `--set` option that has that. */
  setting?: string | undefined;
  at?: string | undefined;
}

/** Less than this is within the error of the measurement. */
export const LEAST_UNUSED_MS = 50;

/** Adds a record up. With the scenario, its timers get the lines of their settings. */
export function summarizeOutage(record: OutageRecord, scenario?: Scenario): OutageSummary {
  const { sender, kind, fromMs, toMs, parts, timers, leastMs, end } = record;
  const unused = listUnused(timers, scenario);
  const endlessWait = timers.find(({ isEndless }) => isEndless)?.of;
  const unusedMs = unused.reduce((sum, { ms }) => sum + ms, 0);
  const measuredMs = totalOf(parts);
  const waitedMs = measuredMs - totalOf(findDelay(record).during);
  const floorMs = leastMs === undefined ? 0 : Math.min(measuredMs, Math.max(waitedMs, leastMs)) + unusedMs;
  const figures = { floorMs, measuredMs, worstMs: measuredMs + unusedMs, unused, ...(endlessWait && { endlessWait }) };
  return {
    sender,
    kind,
    fromMs,
    toMs,
    ...figures,
    ...(end && { end: end.kind }),
  };
}

/** What each timer adds to the measurement in the worst case. */
export function listUnused(timers: readonly Timer[], scenario?: Scenario): UnusedTimer[] {
  const shares = listShares(timers, ({ unusedMs }) => unusedMs).filter(([, ms]) => ms > 0);
  return shares.map(
    ([
      {
        of,
        when,
        settings: [setting],
      },
      ms,
    ]) =>
      scenario
        ? { of, ms, when, setting: setting?.name, at: setting && locateSetting(scenario, setting)[0] }
        : { of, ms },
  );
}

/** The timers that make the worst case longer, as a noun: "the leader key and HAProxy's checks". */
export function nameUnusedTimers({ unused }: OutageSummary): string {
  const notable = unused.filter(({ ms }) => ms >= LEAST_UNUSED_MS);
  return formatList((notable.length > 0 ? notable : unused).map(({ of }) => of));
}

/** The record of a single wait, such as that of one session. It depends on no timer. */
export function recordWait(sender: string, { fromMs, toMs }: Interval, evidence: number[]): OutageRecord {
  const between = { minMs: toMs - fromMs, maxMs: toMs - fromMs };
  const parts = [{ fromMs, toMs }];
  return { sender, kind: 'sessions', fromMs, toMs, parts, between, timers: [], workMs: 0, evidence };
}

/** The record for a limit that is about this run alone. */
export function dropUnused(record: OutageRecord): OutageRecord {
  return {
    ...record,
    timers: record.timers.map((timer) => ({
      sparedMs: timer.unusedMs,
      ...timer,
      unusedMs: 0,
      unknownMs: 0,
      isEndless: undefined,
    })),
  };
}

/** Load cannot stretch a timer, so it can lengthen only the rest of the outage. */
export function findDelay({ parts, timers, workMs }: OutageRecord): Delay {
  const waits = timers.flatMap(({ used }) => used ?? []);
  return { during: waits.reduce<readonly Interval[]>(subtract, parts), workMs };
}

/** What is left of these times without the other. */
export function subtract(times: readonly Interval[], other: Interval): Interval[] {
  return times
    .flatMap(({ fromMs, toMs }) => [
      { fromMs, toMs: Math.min(toMs, other.fromMs) },
      { fromMs: Math.max(fromMs, other.toMs), toMs },
    ])
    .filter(({ fromMs, toMs }) => toMs > fromMs);
}
