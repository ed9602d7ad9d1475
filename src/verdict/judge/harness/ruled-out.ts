import { refusesPassword } from '../../../core/sqlstates.js';
import type { Write } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import { Chain, type Break } from '../cause/links.js';
import { durationOf, overlapMs } from '../outage/outage.js';
import type { Interval } from '../run-result.js';
import { hasKeptLeading, isBarred, isForced, listUnforcedLossesMs } from './beyond-load.js';
import { listForcedDemotions } from './forced-demotions.js';
import { listRestarts } from '../events/restarts.js';

/** At how many moments of an outage its cause is looked up. */
const MOMENTS = 200;
/** A busy machine makes attempts late, but does not let all of them fail for this long beside a working leader. */
const SHUT_OUT_MS = 10_000;
/** SQLSTATEs that no delay causes: a refused login, a missing database, table or privilege, and a full disk. */
const REFUSAL = /^(28|3D|42|53100)/;

export function isRefusal(write: Write): boolean {
  return REFUSAL.test(write.code ?? '') || refusesPassword(write);
}

/** For at least how long the worst outage would have lasted on an idle machine too. */
export function measureRuledOutMs(analysis: Analysis): number {
  const { facts, failovers, outage } = analysis;
  const { worst } = outage;
  if (!worst) return 0;
  const chain = new Chain(analysis, worst);
  const isLeading = hasKeptLeading(analysis);
  const refusals = facts.unacknowledged.filter((one) => one.t > worst.fromMs && one.t <= worst.toMs && isRefusal(one));
  const stepMs = durationOf(worst) / MOMENTS;
  let ruledOutMs = 0;
  for (let ms = worst.fromMs + stepMs / 2; ms < worst.toMs; ms += stepMs) {
    const isRefused = ms >= (refusals[0]?.t ?? Infinity) && ms <= (refusals.at(-1)?.t ?? 0);
    const broken = chain.findBreak(ms);
    if (isRefused || (broken && isByFault(broken, { ms, outage: worst, isLeading }, analysis))) ruledOutMs += stepMs;
  }
  // No machine makes a key expire sooner than the settings allow.
  const forced = failovers.filter((one) => one.leadership.change && isForced(one));
  const failoversMs = forced.map(({ predictions }) => predictions?.outage.minMs ?? 0);
  // Load decides how long a restart takes, but no machine does it in no time.
  const isStopped = listRestarts(facts).some(
    (one) => one.isOrderly && one.node === worst.last.node && overlapMs(one, worst) > 0,
  );
  const isRestarted = isStopped || analysis.predictions?.mode === 'crash-in-place';
  const restartMs = isRestarted && listUnforcedLossesMs(analysis).length === 0 ? 1 : 0;
  const demotedMs = listForcedDemotions(analysis).map(({ downMs }) => Math.min(downMs, durationOf(worst)));
  return Math.max(ruledOutMs, restartMs, ...failoversMs, ...demotedMs);
}

interface Moment {
  ms: number;
  outage: Interval;
  /** The leader renewed its key throughout the faults. */
  isLeading: boolean;
}

/** Whether the faults in force at that moment are enough to break the link in this way. */
function isByFault(
  { kind, leader, event, said }: Break,
  { ms, outage, isLeading }: Moment,
  analysis: Analysis,
): boolean {
  const { config, patroniNodes } = analysis.facts;
  if (!config) return false;
  const { failsafeMode, synchronousMode, synchronousModeStrict, ttlMs, loopWaitMs } = config.patroni;
  const faults = analysis.injections.filter(
    ({ command, effective, healing }) => !command && effective && effective.t <= ms && ms < (healing?.t ?? Infinity),
  );
  const stops = faults.filter(({ step }) => step && ['ended', 'frozen'].includes(traitsOf(step).container));
  const isOff = (name: string): boolean => stops.some(({ node }) => node === name);
  const isShutOut =
    isLeading &&
    faults.some(({ healing }) => healing && healing.t <= outage.toMs && healing.t >= outage.fromMs + SHUT_OUT_MS);
  switch (kind) {
    case 'no-quorum':
      // In failsafe mode a leader goes on without the DCS, but only while all members answer it.
      return !failsafeMode || patroniNodes.some(isOff);
    case 'leader-silent':
      return stops.some(({ node, beganMs }) => node === leader && ms < beganMs + ttlMs - loopWaitMs);
    case 'key-free':
      return patroniNodes.every((node) => isOff(node) || isBarred(analysis, node, ms));
    case 'not-answering':
      return isOff(leader) || faults.some(({ effective }) => effective?.id === event);
    case 'commits-hang':
      // Outside its synchronous mode, Patroni never takes a standby out of synchronous_standby_names.
      return (
        (synchronousMode ? synchronousModeStrict : isShutOut) &&
        patroniNodes.every((node) => node === leader || isOff(node))
      );
    case 'proxy-down':
      return !routeOf(config).standbys?.length;
    case 'marked-down':
      // The kernel accepts a connection for a slow Patroni, so load fails a check at layer 7, not 4.
      return isLeading && faults.length > 0 && said?.includes('L4') === true;
    case 'connection-fails':
      return isShutOut;
    default:
      return false;
  }
}
