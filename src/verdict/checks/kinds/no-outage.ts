import { formatClusterOutage, formatDuration, plural } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import type { Injection } from '../../measure/events/injections.js';
import type { Delay } from '../../measure/harness/delay.js';
import { explainStall } from '../../measure/harness/machine.js';
import { describeLateness } from '../compare.js';
import { isOutage, TIMEOUT, wasAbandoned } from '../../measure/outage/outage.js';
import type { RouteOutages } from '../../measure/outage/route-records.js';
import { outageBounds } from '../../measure/outage/write-outage.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { fail, inconclusive, pass, WITHIN_ERROR, type Finding } from '../check.js';

export const NO_FAILED_WRITE = 'no failed write';
/** No timeout of a proxy or of the load is shorter, so a shorter stall causes no error. */
const LEAST_TIMEOUT_MS = 1000;
/** A helper container that starts or ends on a busy machine takes the CPU from PostgreSQL for at most this long. */
const HELPER_STALL_MS = 1000;

/** For failed requests: load explains them only by a stall that lasted for as long as they failed. */
export function delayOfErrors({ fromMs, toMs }: Interval, leastMs = toMs - fromMs): Delay {
  return { during: [{ fromMs: fromMs - LEAST_TIMEOUT_MS, toMs }], neededMs: Math.max(LEAST_TIMEOUT_MS, leastMs) };
}

/** The time in which the load's writes on a route failed, from the first fault on. */
export function findFailingTime({ facts, outage }: Pick<RouteOutages, 'facts' | 'outage'>): Interval {
  const since = facts.unacknowledged.slice(facts.unacknowledged.findIndex(({ id }) => id === outage.failures.first[0]));
  const failed = since.filter((write) => !wasAbandoned(write) && write.startMs <= facts.load.toMs);
  return { fromMs: failed[0]?.startMs ?? 0, toMs: failed.at(-1)?.t ?? 0 };
}

/** Judges `writeOutage: none`, and an RTO of 0, on one route. */
export function judgeNoOutage(route: RouteOutages, analysis: Analysis): Finding {
  const finding = findInterruption(route, analysis);
  const { late, maxLoopDelayMs } = route.harness;
  if (late.length === 0 || finding.verdict === 'pass' || finding.doubts || wasAnyRefused(route)) return finding;
  const reason = describeLateness(maxLoopDelayMs);
  if (finding.verdict === 'inconclusive') return { ...finding, reason };
  return { ...finding, doubts: [{ kind: 'measurement', reason, explainsMs: maxLoopDelayMs }] };
}

function findInterruption(route: RouteOutages, { injections }: Analysis): Finding {
  const { facts, outage } = route;
  const { worst, all } = outage;
  const { count, first } = outage.failures;
  if (!worst && count === 0) return pass(NO_FAILED_WRITE, 'none');
  const failures = plural(count, 'failed write');
  if (!worst) {
    const failure = fail(NO_FAILED_WRITE, failures, `${plural(count, 'write')} failed, without an outage`, first);
    return { ...failure, excessMs: 0, delay: delayOfErrors(findFailingTime(route)) };
  }
  const [lengthMs, between] = [durationOf(worst), outageBounds(facts, worst)];
  const text = `${formatDuration(lengthMs)} (${formatClusterOutage(between)})`;
  const [measured, ids] = [`${text}, ${failures}`, [worst.last.id, worst.first?.id ?? worst.last.id, ...first]];
  const seen = fail(NO_FAILED_WRITE, measured, `writes were down for ${text} (${failures})`, ids);
  const failure = { ...seen, excessMs: between.minMs, delay: { during: [worst] } };
  if (count > 0 || all.some(({ isRestart }) => isRestart))
    return { ...failure, delay: delayOfErrors(worst, between.minMs) };
  const isWithinError = !isOutage(between.minMs, false, facts.writePacingMs);
  const stalled = `no write failed, but none was acknowledged for ${formatDuration(lengthMs)} while`;
  const why = explainStall(facts, worst, isWithinError);
  if (why !== null) {
    const reason = `${stalled} ${why}`;
    const finding = isWithinError ? inconclusive(NO_FAILED_WRITE, measured, reason, ids) : failure;
    return { ...finding, doubts: [{ kind: 'load', reason }] };
  }
  if (isWithinError) return inconclusive(NO_FAILED_WRITE, measured, WITHIN_ERROR, ids);
  if (lengthMs > HELPER_STALL_MS || !injections.some((one) => helperRan(one, worst))) return failure;
  const reason = `${stalled} the fault was injected or healed: the helper container may have cost that`;
  return { ...failure, doubts: [{ kind: 'measurement', reason }] };
}

/** Whether a server or the proxy refused a write. A timeout may be the harness's own. */
function wasAnyRefused({ facts }: RouteOutages): boolean {
  const sinceMs = facts.firstFaultMs ?? facts.load.fromMs;
  const wasRefused = (write: Write): boolean =>
    write.outcome === 'rejected' && write.code !== TIMEOUT && !wasAbandoned(write);
  return facts.unacknowledged.some((write) => write.t >= sinceMs && wasRefused(write));
}

/** Whether a fault was being injected or healed within half a second of the interval. */
function helperRan({ beganMs, effective, healing, healed }: Injection, { fromMs, toMs }: Interval): boolean {
  const touches = (from: number, to: number): boolean =>
    from - HELPER_STALL_MS / 2 <= toMs && to + HELPER_STALL_MS / 2 >= fromMs;
  if (touches(beganMs, effective?.t ?? beganMs)) return true;
  return healing !== null && touches(healing.checkedMs ?? healing.t, healed?.t ?? healing.t);
}
