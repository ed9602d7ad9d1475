import type { Analysis } from '../measure/analysis.js';
import type { CheckDefinition, Finding } from './check.js';
import type { Facts } from '../measure/events/facts.js';
import { vainWaits } from '../measure/events/waits.js';
import { isForced } from '../measure/failover/forced.js';
import type { Doubt } from './result.js';
import { couldNotKeepUp } from '../measure/harness/machine.js';
import { durationOf, overlapMs, totalOf, type Interval } from '../../core/interval.js';
import { MEMBER_TIMEOUT_MS, delayOfAbsence, type Delay } from '../measure/harness/delay.js';
import { listStarvedLogins } from '../measure/harness/starved-logins.js';
import { subtract } from '../measure/outage/record.js';

/** A timer that a stall has run down fires at the latest this long after the stall. */
const AFTERMATH_MS = 5000;

/** Returns what a busy machine has provably added to a finding; null if nothing. */
export function findLoadDoubt({ waitsFor = [] }: CheckDefinition, finding: Finding, analysis: Analysis): Doubt | null {
  const { facts, machine } = analysis;
  const doubt: Doubt = { kind: 'load', reason: couldNotKeepUp(machine) };
  if (finding.verdict !== 'fail') return mayHaveSpoiled(finding, analysis) ? doubt : null;
  if (finding.isCertain) return null;

  const isAffected = (ms: number): boolean =>
    finding.delay?.during.some(({ fromMs, toMs }) => ms > fromMs - AFTERMATH_MS && ms <= toMs + AFTERMATH_MS) ?? true;
  if (listTimersFiredByStalls(analysis).some(isAffected)) return doubt;

  const waits = vainWaits(facts, waitsFor).map(({ fromMs, t }) => ({ fromMs, toMs: t }));
  const delay = finding.delay ?? delayOfAbsence(waits);
  const costMs = measureCostMs(delay, analysis);
  if (costMs === 0 || costMs < (delay.neededMs ?? 0)) return null;
  return { ...doubt, explainsMs: costMs };
}

/**
 * Whether the machine was busy when a measurement failed, so that a repeat may decide. A finding without a time lacks
 * something that no idle machine adds, and no repeat passes if the leader refuses the last read.
 */
function mayHaveSpoiled({ evidence, delay }: Finding, { facts, machine, leadership }: Analysis): boolean {
  if (facts.finalReads.some(({ node, isRefused }) => isRefused && node === leadership.after)) return false;
  const isBusy = ({ fromMs, toMs }: Interval): boolean =>
    machine.doubtfulSpells.some((spell) => spell.fromMs <= toMs + AFTERMATH_MS && spell.toMs >= fromMs - AFTERMATH_MS);
  return (delay?.during ?? findSpan(evidence, facts)).some(isBusy);
}

/** From the first of these events to the last. Events of other kinds than measurements stand for the whole run. */
function findSpan(ids: readonly number[], facts: Facts): Interval[] {
  const { gaps, loopDelays, probes, writes, reads, faults } = facts;
  const events = [gaps, loopDelays, probes, writes, reads, faults].flatMap((all) =>
    all.filter(({ id }) => ids.includes(id)),
  );
  if (events.length === 0) return ids.length === 0 ? [] : [{ fromMs: 0, toMs: facts.endMs }];
  const times = events.flatMap((event) => (event.kind === 'gap' ? [event.fromMs, event.t] : event.t));
  return [{ fromMs: Math.min(...times), toMs: Math.max(...times) }];
}

/** When a timer of Patroni fired after a stall that had outlasted it. From then on, the run took another course. */
function listTimersFiredByStalls({ facts, failovers, injections, machine }: Analysis): number[] {
  if (!facts.config || machine.stalls.length === 0) return [];
  const { ttlMs, loopWaitMs, retryTimeoutMs } = facts.config.patroni;
  const forced = failovers.filter(isForced).map(({ leadership }) => leadership.before);
  const demotions = facts.logs.filter(({ tag, node }) => tag === 'demoting' && !forced.includes(node));
  const expiries = failovers.flatMap((one) => (isForced(one) ? [] : (one.leadership.lost ?? [])));
  const refusals = injections.flatMap(({ effective }) =>
    effective?.outcome === 'refused' ? { t: effective.refusedMs ?? effective.t } : [],
  );
  const timers = [
    { events: demotions, timerMs: retryTimeoutMs },
    { events: expiries, timerMs: ttlMs - loopWaitMs },
    { events: refusals, timerMs: MEMBER_TIMEOUT_MS },
  ];
  return timers.flatMap(({ events, timerMs }) =>
    events
      .map(({ t }) => t)
      .filter((ms) =>
        machine.stalls.some(({ fromMs, toMs }) => Math.min(toMs, ms) - fromMs >= timerMs && ms <= toMs + AFTERMATH_MS),
      ),
  );
}

function measureCostMs({ during, workMs = 0 }: Delay, analysis: Analysis): number {
  const measureMs = (times: readonly Interval[]): number =>
    times.reduce((sum, time) => sum + during.reduce((own, one) => own + overlapMs(time, one), 0), 0);
  const { stalls, doubtfulSpells } = analysis.machine;
  const starved = listStarvedLogins(analysis.facts, analysis.machine);
  const extended = stalls.map((stall) => extendByProxy(stall, analysis));
  const stalledMs = measureMs([...starved, ...starved.reduce((left, one) => subtract(left, one), extended)]);
  return Math.min(totalOf(during), stalledMs + Math.min(workMs, measureMs(doubtfulSpells)));
}

/** HAProxy needs `rise` checks to take back a sound server whose checks timed out in the stall. */
function extendByProxy(stall: Interval, { facts, injections }: Analysis): Interval {
  const { interMs = 0, rwRise = 0, roRise = 0, timeoutCheckMs = Infinity } = facts.config?.haproxy ?? {};
  const wasDropped = facts.proxyServers
    .filter(({ up, detail, t }) => !up && detail.includes('TOUT') && t > stall.fromMs && t < stall.toMs + AFTERMATH_MS)
    .some(({ server }) => injections.every(({ node }) => node !== server));
  if (!wasDropped || durationOf(stall) < timeoutCheckMs) return stall;
  return { fromMs: stall.fromMs, toMs: stall.toMs + interMs * Math.max(rwRise, roRise) };
}
