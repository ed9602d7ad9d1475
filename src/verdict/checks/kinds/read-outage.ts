import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { findLastingReadOutage, READS_FOLLOW_MS } from '../../measure/reads/lasting-outage.js';
import { hits } from '../../measure/events/injections.js';
import { explainStall } from '../../measure/harness/machine.js';
import { durationOf } from '../../../core/interval.js';
import { hadNoReaders, hasReadRoute } from '../../measure/reads/reads.js';
import { isUpperLimit } from '../../../core/comparison.js';
import { findOutageEnd, isWithinFault } from '../../measure/outage/endless.js';
import { recordWait } from '../../measure/outage/record.js';
import { compareOutage } from '../compare.js';
import { defineCheck, fail, inconclusive, pass, WITHIN_ERROR, type Finding } from '../check.js';
import { judgeDuration } from '../durations.js';
import type { Facts } from '../../measure/events/facts.js';
import { CUT_SHORT } from '../../measure/events/waits.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';
import { shareTimers } from '../../measure/outage/route-records.js';
import { readOutageOf } from '../../measure/reads/read-outage.js';
import { delayOfErrors } from './no-outage.js';
import { isDemand } from '../limits/limit.js';
import { predictReadOutage } from '../limits/recovery.js';

const OWN_LATENESS = 'the harness itself was late, and no read failed';

/** The longest time without a successful read on the read-only port. */
export const readOutage = defineCheck({
  name: 'read-outage',
  label: 'reads',
  failureSummary: 'reads never came back',
  harm: 'read-outage',
  limits: {
    readOutage: {
      origin: 'prediction',
      predict: predictReadOutage,
      demand: ({ expect }) => isDemand(expect.readOutage) && { readOutage: 'any' },
      follow: ({ expect }) => ({
        stop: { readOutage: 'any' },
        pause: expect.readOutage === 'none' && { readOutage: 'any' },
      }),
    },
  },
  rank: 310,
  tags: ['read-route', 'speed', 'limit'],
  machineCanExplain: true,
  waitsFor: ['reads'],
  askedBy: ['readOutage'],
  abortCanExplain: (analysis, { harms = [] }) => isCutShort(analysis) && !harms.includes('read-outage'),
  judge: (analysis) => judgeReads(analysis.facts, analysis),
});

/** Judges the reads of one route. `facts` are those of that route. */
export function judgeReads(facts: Facts, analysis: Analysis): Finding | null {
  const { scenario } = analysis;
  const isOfLoad = facts === analysis.facts;
  const outage = isOfLoad ? analysis.readOutage : readOutageOf(facts);
  if (hadNoReaders(facts)) return null;
  const { readOutage: expectation } = scenario.expect;
  const expected =
    expectation === 'any' && outage.neverEnded ? 'any, but reads must come back' : expectation.toString();
  if (outage.succeeded === 0 && !outage.neverEnded)
    return inconclusive(expected, '–', 'no read succeeded in the whole run');
  const { main, uncertaintyMs: error } = outage;
  const lengthMs = main ? durationOf(main) : 0;
  const text = main ? formatDuration(lengthMs) : 'none';
  const evidence = main ? [main.last.id, ...(main.first ? [main.first.id] : [])] : [];
  const { beforeHeal = 'any' } = scenario.expect;
  const lasting = isOfLoad && beforeHeal !== 'any' ? findLastingReadOutage(analysis) : null;
  if (lasting && (!outage.neverEnded || isCutShort(analysis) || endedTooSoon(analysis))) {
    const length = formatDuration(durationOf(lasting));
    const seen = `reads were down for as long as the fault lasted (${length}), although writes worked`;
    return {
      ...fail('reads come back while the fault lasts', length, seen, [lasting.last.id]),
      harms: ['read-outage'],
      delay: delayOfAbsence([lasting]),
    };
  }
  if (outage.neverEnded && endedTooSoon(analysis))
    return inconclusive(
      expected,
      `> ${text}`,
      'the run ended before reads could reach the replica that had just come back',
      evidence,
    );
  if (outage.neverEnded && facts.waits.some((wait) => wait.isCutShort))
    return inconclusive(expected, `> ${text}`, CUT_SHORT, evidence);
  const during = main ? [main] : [];
  if (outage.neverEnded) {
    const what = outage.succeeded === 0 ? 'no read succeeded in the whole run' : 'reads never came back';
    return { ...fail(expected, `> ${text}`, what, evidence), harms: ['failed-check'], delay: delayOfAbsence(during) };
  }
  if (expectation === 'any') return pass(expected, text, evidence);
  const reason = `reads${hasReadRoute(facts) ? ' on the read-only port' : ''} were ${main ? `down for ${text}` : 'never down'}`;
  const minMs = outage.mayBeOurs ? 0 : Math.max(0, lengthMs - error);
  const between = { minMs, maxMs: lengthMs + error };
  if (expectation !== 'none') {
    const end =
      main &&
      isUpperLimit(expectation) &&
      analysis.limits.readOutage?.origin === 'user' &&
      findOutageEnd({ parts: [main], first: main.first }, facts, analysis);
    if (end && 'faultMs' in end && isWithinFault(expectation, end.faultMs, analysis))
      return compareOutage({ ...recordWait('', main, evidence), kind: 'reads', end }, expectation, 'reads were down');
    // Reads that went down with the writes have waited for the same failover.
    const { workMs } = shareTimers(during, analysis.routeOutages[0]);
    return { ...judgeDuration(expectation, { lengthMs, between, text, evidence }, reason), delay: { during, workMs } };
  }
  if (!main) return pass(expected, text, evidence);
  const delay = outage.hasFailures ? delayOfErrors(main, minMs) : { during };
  const failure = { ...fail(expected, text, reason, evidence), excessMs: minMs, delay };
  const why = outage.hasFailures ? null : explainStall(facts, main, minMs === 0);
  if (why !== null) {
    const stalled = `no read failed, but none was answered for ${text} while ${why}`;
    const finding = minMs === 0 ? inconclusive(expected, text, stalled, evidence) : failure;
    return { ...finding, doubts: [{ kind: 'load', reason: stalled }] };
  }
  if (outage.mayBeOurs) return inconclusive(expected, text, OWN_LATENESS, evidence);
  return minMs === 0 ? inconclusive(expected, text, WITHIN_ERROR, evidence) : failure;
}

function wasEveryReplicaHit({ facts, injections, leadership }: Analysis): boolean {
  return facts.patroniNodes.every((node) => node === leadership.after || injections.some((one) => hits(one, node)));
}

/** A run that has given its only replica up does not wait for reads, though that replica may return just then. */
function endedTooSoon(analysis: Analysis): boolean {
  const {
    scenario,
    facts,
    rejoin: { healedMs, ms },
  } = analysis;
  if (scenario.expect.rejoin !== 'eventually' || healedMs === null || ms === null || !wasEveryReplicaHit(analysis))
    return false;
  return facts.load.toMs - (healedMs + ms) < READS_FOLLOW_MS && !facts.waits.some(({ what }) => what === 'reads');
}
