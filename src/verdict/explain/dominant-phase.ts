import { totalOf } from '../../core/interval.js';
import { formatDuration } from '../../core/units.js';
import { routerModelOf } from '../../cluster/components/router-models.js';
import type { EffectiveConfig } from '../../history/events.js';
import { roleChanges } from '../../history/site.js';
import { describeHeldShutdown, shutdownsOf, type HeldShutdown } from '../measure/failover/held-shutdown.js';
import { longestPhase } from '../measure/failover/phases.js';
import { AWAITS_OLD_LEADER } from '../model/strict-mode.js';
import type { FailureMode } from '../model/predictions.js';
import type { Analysis } from '../measure/analysis.js';
import { listTimesWithoutQuorum } from '../measure/events/downtimes.js';
import { killedAfterMs } from '../measure/events/injections.js';
import { downWithin } from '../measure/outage/write-outage.js';
import type { PhaseTiming, Timings } from '../measure/results.js';
import type { PhaseName } from '../model/phases.js';

/** A failover, and the facts of its run. */
type Explained = Pick<Analysis, 'facts' | 'injections' | 'predictions' | 'phases' | 'milestones' | 'heldShutdowns'>;

/** The phase that took most of the time from the fault to the first write, and the setting that governs it. */
export function dominantPhase(analysis: Explained): Timings['dominant'] {
  const { phases, milestones } = analysis;
  const longest = longestPhase(phases);
  const { T0, T3, T8 } = milestones;
  // The key of a leader that went on may go after writes are back: nothing waited for it.
  if (!longest || !T0 || !T8 || (T3 && T3.atMs > T8.atMs)) return null;
  const seenMs = Object.entries(phases).reduce((sum, [name, one]) => sum + (name === 'rejoin' ? 0 : one.measuredMs), 0);
  // A phase whose milestones were not seen may have been longer.
  if (T8.atMs - T0.atMs - seenMs > longest.ms) return unseenRouting(analysis);
  const share =
    `${formatDuration(longest.ms)} of the ${formatDuration(T8.atMs - T0.atMs)} ` + 'from the fault to the first write';
  const sentence = `${share} ${describeCause(analysis, longest.phase)}${describeWritesAfterFault(analysis)}`;
  return { phase: longest.phase, sentence };
}

/** Without T7, the time from the promotion to the first write cannot be divided between the route and the client. */
function unseenRouting({ milestones: { T0, T6, T7, T8 }, predictions }: Explained): Timings['dominant'] {
  if (!T0 || !T6 || T7 || !T8 || T8.atMs - T6.atMs <= (T8.atMs - T0.atMs) / 2) return null;
  const share = `${formatDuration(T8.atMs - T6.atMs)} of the ${formatDuration(T8.atMs - T0.atMs)}`;
  const rules = describeBound(
    predictions ? predictions.phases.routing.maxMs + predictions.phases.client.maxMs : undefined,
  );
  const text = `${share} from the fault to the first write came after the promotion. When the route led to the new leader was not seen`;
  return { phase: 'routing', sentence: withRule(text, rules) };
}

function describeCause(analysis: Explained, phase: PhaseName): string {
  const { facts, predictions, phases, milestones } = analysis;
  const isOfSite = roleChanges(facts.sites).some(({ t }) => t === milestones.T4?.atMs);
  if (isOfSite && (phase === 'detection' || phase === 'election'))
    return 'elapsed until the standby cluster was promoted, which Patroni never does by itself.';
  const bound = phase === 'rejoin' ? undefined : predictions?.phases[phase];
  const measured = phases[phase];
  const isLonger = bound !== undefined && measured !== undefined && asLongAs(measured) > bound.maxMs;
  const rule = isLonger ? `the settings explain ${formatDuration(bound.maxMs)} of that` : describeBound(bound?.maxMs);
  switch (phase) {
    case 'detection': {
      const waited = 'waited for the leader key to go';
      const held = shutdownBeforeKey(analysis);
      if (held) return `${waited}. ${describeHeldShutdown(held)}`;
      const { T0, T3 } = milestones;
      const stalledMs = T0 && T3 ? totalOf(listTimesWithoutQuorum(analysis, { fromMs: T0.atMs, toMs: T3.atMs })) : 0;
      if (stalledMs > LATE_RENEWAL_MS)
        return `${waited}. The DCS had no quorum for ${formatDuration(stalledMs)} of that.`;
      if (isLonger) return `${waited}: ${rule}, and the cause of the rest is unknown.`;
      const atMostMs = measured ? measured.measuredMs + measured.uncertaintyMs : 0;
      if (predictions?.mode === 'graceful' || predictions?.mode === 'switchover')
        return `${waited}, which Patroni gives up after an orderly shutdown, whatever the ttl.${describeShutdown(analysis)}`;
      return `${waited}${describeKill(facts, milestones)}${describeKeyWait(facts.config?.patroni, predictions?.mode, atMostMs)}`;
    }
    case 'election':
      return withRule(`elapsed until ${describeTaking(analysis)}`, rule);
    case 'promotion':
      return withRule('elapsed until PostgreSQL had left recovery', rule);
    case 'routing':
      return withRule(`elapsed until ${routerModelOf(facts.config).title} ${describeRouting(analysis)}`, rule);
    default:
      return withRule(
        "elapsed until a client's write was acknowledged",
        predictions?.awaitsOldLeader ? AWAITS_OLD_LEADER : rule,
      );
  }
}

/** The holder of the leader key before it went. */
function oldLeader({ facts, milestones: { T3 } }: Explained): string | undefined {
  return T3 && facts.leaderKeys.findLast(({ op, t }) => op === 'put' && t < T3.atMs)?.holder;
}

function describeTaking(analysis: Explained): string {
  const taker = analysis.facts.leaderKeys.find(({ id }) => id === analysis.milestones.T4?.event)?.holder;
  const isSame = taker !== undefined && taker === oldLeader(analysis);
  return isSame ? `the old leader, ${taker}, took its key again` : 'a replica took the leader key';
}

/** How the wait for the key divides, by PostgreSQL's log. Empty where that lacks the beginning or the end. */
function describeShutdown(analysis: Explained): string {
  const { facts, milestones } = analysis;
  const { T0, T3 } = milestones;
  const old = oldLeader(analysis);
  const own = shutdownsOf(facts).findLast(({ node, fromMs }) => node === old && T3 && fromMs < T3.atMs);
  if (!T0 || !T3 || !own || own.toMs < T0.atMs) return '';
  const isLogged = facts.logs.some(
    ({ node, t, line }) => node === old && t === own.toMs && line.includes('is shut down'),
  );
  if (!isLogged || own.toMs > T3.atMs) return '';
  const [took, later] = [own.toMs - own.fromMs, T3.atMs - own.toMs].map((ms) => formatDuration(ms));
  return ` PostgreSQL's shutdown took ${took}, and the key went ${later} later.`;
}

function describeRouting({ facts, milestones: { T7 } }: Explained): string {
  const isDrop = facts.proxyServers.some(({ id, up }) => id === T7?.event && !up);
  return isDrop ? 'dropped the old leader' : 'saw the new leader';
}

/** The shutdown that the leader key waited for. Patroni gives the key up sooner if only a physical sender is left. */
function shutdownBeforeKey({
  heldShutdowns,
  predictions,
  milestones: { T0, T3 },
}: Explained): HeldShutdown | undefined {
  const isOrderly = !predictions || predictions.mode === 'graceful' || predictions.mode === 'switchover';
  if (!T0 || !T3 || !isOrderly) return undefined;
  return heldShutdowns.find(
    ({ fromMs, toMs }) =>
      toMs <= T3.atMs + T3.uncertaintyMs && toMs - Math.max(fromMs, T0.atMs) > (T3.atMs - T0.atMs) / 2,
  );
}

function describeKill({ faults }: Analysis['facts'], { T0, T3 }: Analysis['milestones']): string {
  const ms = killedAfterMs({ effective: faults.find(({ id }) => id === T0?.event) ?? null });
  if (ms === undefined || !T0 || !T3 || T0.atMs + ms >= T3.atMs) return '';
  return `. The stop ended in a kill after ${formatDuration(ms)}, so the key had to expire`;
}

/** The shortest that a phase can have been. */
function asLongAs({ measuredMs, uncertaintyMs }: PhaseTiming): number {
  return measuredMs - uncertaintyMs;
}

/** A last write up to this long after the fault is not worth a mention. */
const WRITTEN_ON_MS = 100;

/**
 * Explains why the phases add up to more than the outage: they count from the fault, and a leader that is shut down
 * takes writes for a while.
 */
function describeWritesAfterFault({ facts, milestones: { T0, T1 } }: Explained): string {
  if (!T0 || !T1 || T1.atMs - T0.atMs < WRITTEN_ON_MS) return '';
  const ms = T1.atMs - T0.atMs;
  const downMs = downWithin(facts, { fromMs: T0.atMs, toMs: T1.atMs });
  if (downMs > 0)
    return ` In the first ${formatDuration(ms)} writes were down for ${formatDuration(downMs)}, and went on for the rest.`;
  return ` Writes went on for the first ${formatDuration(ms)}, which are no outage.`;
}

/** By which a renewal of the key may be late. */
const LATE_RENEWAL_MS = 1000;

function describeKeyWait(
  patroni: EffectiveConfig['patroni'] | undefined,
  mode: FailureMode | undefined,
  atMostMs: number,
): string {
  if (patroni === undefined || mode === undefined) return '.';
  if (mode === 'crash-unstartable') return ': the time until Patroni gave up starting PostgreSQL, whatever the ttl.';
  if (mode.startsWith('crash'))
    return `: the time until Patroni looked at PostgreSQL, every loop_wait, whatever the ttl.`;
  const { ttlMs, loopWaitMs } = patroni;
  if (atMostMs < ttlMs - loopWaitMs - LATE_RENEWAL_MS)
    return `, which it did sooner than ttl ${ttlMs / 1000} s explains.`;
  return `: ttl ${ttlMs / 1000} s.`;
}

/** The chart of the phases has the formula. */
function describeBound(maxMs: number | undefined): string {
  return maxMs === undefined ? '' : `with these settings, that takes up to ${formatDuration(maxMs)}`;
}

function withRule(text: string, rule: string): string {
  return rule === '' ? `${text}.` : `${text}: ${rule}.`;
}
