import type { Analysis } from '../../measure/analysis.js';
import { lastLeader } from '../../measure/failover/failovers.js';
import { sawLeaderKey } from '../../measure/failover/leader.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { waitedInVain } from '../../measure/events/waits.js';
import { defineCheck, fail, inconclusive, pass, type Finding } from '../check.js';
import { findUnpromoted } from '../../measure/failover/promotion.js';
import { describeUnpromoted, listTakeovers } from '../../measure/failover/succession.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { isForced } from '../../measure/failover/forced.js';
import { allowOtherLeader } from '../limits/limit.js';
import { findFaultTime } from '../../measure/events/heals.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';

/** Whether another node leads at the end, or the same one, as the scenario expects. */
export const leader = defineCheck({
  name: 'leader',
  label: 'leader',
  failureSummary: 'the leader was not the expected one',
  limits: {
    leader: {
      origin: 'prediction',
      demand: 'kept',
      follow: (scenario) => ({ leader: allowOtherLeader(scenario) }),
      setsCourse: true,
      isOfAllSteps: true,
    },
    winner: { origin: 'demonstration', demand: 'kept', isOfAllSteps: true },
  },
  rank: 160,
  tags: ['rehearsal', 'limit', 'ends-run', 'course'],
  machineCanExplain: true,
  waitsFor: ['failover'],
  needs: { sight: ['dcs'], matters: (_blind, analysis) => !isConfirmedByRead(analysis) },
  quotes: ({ failedTo }) => failedTo === 'lead',
  askedBy: ['leader', 'winner'],
  abortCanExplain: (analysis) =>
    isCutShort(analysis) &&
    analysis.scenario.expect.leader !== 'fails-over' &&
    (analysis.scenario.expect.leader !== 'stays' || !analysis.leadership.change),
  judge: (analysis) => {
    const { scenario, leadership } = analysis;
    const { before, change, taken } = leadership;
    const after = findUnpromoted(analysis.facts).length > 0 ? null : leadership.after;
    const { leader: expectation, winner } = scenario.expect;
    const whether = {
      changes: 'another node is the leader',
      'fails-over': 'another node takes over while the fault lasts',
      stays: 'the same node is the leader',
      any: 'any',
    }[expectation];
    const expected =
      winner === undefined ? whether : expectation === 'any' ? `${winner} is the leader` : `${whether}: ${winner}`;
    const measured = `${before ?? 'unknown'} → ${after ?? 'none'}`;
    const evidence = [change ?? taken].flatMap((key) => key?.id ?? []);
    if (before === null)
      return inconclusive(expected, measured, 'it is not known which node was the leader before the first fault');
    // Every promotion begins a timeline, so one that stayed shows as much as the key.
    const isOpen =
      after === null || (after === before && !change && leadership.timelineBefore !== leadership.timelineAfter);
    if (isOpen && !sawLeaderKey(analysis) && (['changes', 'stays'].includes(expectation) || winner !== undefined))
      return inconclusive(
        expected,
        `${before} → unknown`,
        'the leader key was not seen all the time',
        firstIds(analysis.facts.gaps),
      );
    if (winner !== undefined && after !== winner)
      return fail(expected, measured, `${describeLeader(analysis)} The scenario expects ${winner}.`, evidence);
    if (expectation === 'any') return pass(expected, measured, evidence);
    if (expectation === 'fails-over') return judgeFailover(analysis, expected);
    const stayed = after === before && change === null;
    if (expectation === 'stays' ? stayed : after !== null && after !== before)
      return pass(expected, measured, evidence);
    const isCertain = expectation === 'stays' && analysis.failovers.some(isForced);
    return { ...fail(expected, measured, describeLeader(analysis), evidence), isCertain };
  },
});

function judgeFailover(analysis: Analysis, expected: string): Finding {
  const { leadership, routeOutages } = analysis;
  const healMs = findFaultTime(analysis)?.toMs ?? Infinity;
  const first = listTakeovers(analysis).find(
    ({ leadership: { after }, milestones: { T4, T5, T6, T7, T8 } }) =>
      after !== null && after !== leadership.before && [T4, T5, T6, T7, T8].some((one) => one && one.atMs <= healMs),
  );
  if (first) return pass(expected, `${leadership.before} → ${first.leadership.after}`);
  const none = 'No other node took over while the fault lasted';
  const down = routeOutages[0].records.find(({ end }) => end?.kind === 'endless' || end?.kind === 'never');
  if (!down) return inconclusive(expected, 'none did', `${none}, so the run has not tested a failover.`);
  return {
    ...fail(expected, 'none did', `${none}, and writes were down.`, down.evidence),
    delay: delayOfAbsence([down]),
  };
}

/** The final read shows which node leads at the end. Only the key shows that no other one led meanwhile. */
function isConfirmedByRead({ scenario, ledger: { truth } }: Analysis): boolean {
  return scenario.expect.leader !== 'stays' && truth?.inRecovery === false;
}

function describeLeader(analysis: Analysis): string {
  const { leadership, failovers, facts } = analysis;
  const { before, after, change } = leadership;
  const why = waitedInVain(facts, 'failover');
  const unpromoted = describeUnpromoted(analysis);
  if (unpromoted !== null) return `${unpromoted}${why}.`;
  if (after === null) return `No node took over from ${lastLeader(failovers, before)}${why}.`;
  if (after !== before) return `${after} took over from ${before ?? 'the leader'}.`;
  return change
    ? `${change.holder ?? 'Another node'} was the leader for a while, and ${after} is the leader again.`
    : `${leadership.taken ? `No other node took over from ${after}` : `${after} is still the leader`}${why}.`;
}
