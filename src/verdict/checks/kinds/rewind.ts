import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { NEEDS_INFO } from '../../measure/rejoin/rejoin-means.js';
import type { Recovery } from '../../measure/rejoin/rejoin.js';
import { describeObstacle, staysOut } from '../../measure/rejoin/stuck-node.js';
import { defineCheck, fail, inconclusive, pass, type Finding } from '../check.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { ANY_RETURN, predictRejoin } from '../limits/recovery.js';

/** How the target came back after its heal, and how soon. Not judged where the scenario does not ask. */
export const rejoin = defineCheck({
  name: 'rejoin',
  label: 'rejoin',
  failureSummary: 'a node did not come back as expected',
  harm: 'stuck',
  limits: {
    rejoin: {
      origin: 'prediction',
      predict: predictRejoin,
      demand: ({ expect: { rejoin: bound } }) =>
        (bound === 'never' || (typeof bound === 'object' && bound.notBefore !== undefined)) && { rejoin: ANY_RETURN },
      follow: () => ({ leader: { rejoin: undefined } }),
      isOfAllSteps: true,
    },
  },
  rank: 280,
  tags: ['speed', 'limit', 'of-end'],
  // A busy machine delays a node. It neither brings one back nor makes its WAL diverge.
  machineCanExplain: (analysis) =>
    analysis.scenario.expect.rejoin !== 'never' &&
    !isStuckUnderAnyLoad(analysis) &&
    !lacksOnlyLog(analysis) &&
    !wasCopiedUnasked(analysis),
  waitsFor: ['recovered'],
  needs: { sight: ['logs'], matters: (_blind, { scenario }) => scenario.expect.rejoin !== 'eventually' },
  quotes: ({ node, failedTo }, analysis) => failedTo === 'stream' && node === analysis.rejoin.node,
  abortCanExplain: (analysis) => isCutShort(analysis) && !isStuckUnderAnyLoad(analysis),
  judge: (analysis) => {
    const expectation = analysis.scenario.expect.rejoin;
    if (!expectation || expectation === 'any') return null;
    if (expectation === 'never') return judgeNever(analysis);
    if (expectation === 'eventually') return judgeReturn(analysis);
    const first = judgeOne(analysis, analysis.rejoin, expectation);
    const all = [first, ...analysis.rejoin.later.map((one) => judgeOne(analysis, one, expectation))];
    // With several rounds, each one counts.
    const worst = all.find(({ verdict }) => verdict === 'fail') ?? all.find(({ verdict }) => verdict !== 'pass');
    return worst ?? { ...first, measured: all.map(({ measured }) => measured).join('; ') };
  },
});

/** Whether the target is stuck however fast the machine is. A Patroni that is slow to start refuses a reinit. */
export function isStuckUnderAnyLoad({ rejoin: { node, obstacle }, injections }: Analysis): boolean {
  return (
    obstacle?.isLasting === true && !injections.some((one) => one.node === node && one.effective?.outcome === 'refused')
  );
}

function wasCopiedUnasked({ rejoin: { means }, scenario }: Analysis): boolean {
  const { rejoin: expected } = scenario.expect;
  const allowed = typeof expected === 'object' ? [expected.means].flat() : ['any'];
  return means === 'basebackup' && !allowed.includes('any') && !allowed.includes(means);
}

function lacksOnlyLog({ rejoin: first, scenario }: Analysis): boolean {
  const { rejoin: expected } = scenario.expect;
  const limitMs = typeof expected === 'object' ? expected.within.ms : 0;
  return [first, ...first.later].every(({ means, ms }) => means === 'unknown' && ms !== null && ms <= limitMs);
}

type ExpectedRejoin = Exclude<Analysis['scenario']['expect']['rejoin'], string | undefined>;

function judgeReturn({ rejoin: { node, ms, means, obstacle, evidence }, leadership }: Analysis): Finding {
  const expected = 'the old leader follows the new one';
  if (node === null || node === leadership.after) return pass(expected, 'it was not replaced');
  if (ms !== null) return pass(expected, `${node} after ${formatDuration(ms)}`, evidence);
  if (means === 'unknown') return unseen(expected, node);
  return fail(expected, 'not back', `The old leader ${node} did not come back${describeObstacle(obstacle)}.`, evidence);
}

function judgeNever({ facts, rejoin: recovery, leadership }: Analysis): Finding {
  const expected = 'never';
  const { node, healedMs, leads, streaming, ms, obstacle, evidence } = recovery;
  const failed = (measured: string, seen: string, ids: number[] = []): Finding =>
    fail(expected, measured, `${seen}, but the scenario expects it to stay out.`, ids);
  if (node === null) {
    const target = facts.patroniNodes.find((name) => name === leadership.causedBy?.node);
    if (target !== undefined) return failed('it never left', `${target} streamed all the time`);
    return inconclusive(expected, '–', 'no fault was aimed at a node with PostgreSQL');
  }
  if (leads) return failed(`${node} leads`, `${node} is the leader at the end`);
  if (healedMs === null) return inconclusive(expected, '–', `${node} was never healed`);
  if (streaming) {
    const took = formatDuration(ms ?? 0);
    return failed(`back after ${took}`, `${node} streamed again ${took} after its heal`, [streaming.event]);
  }
  if (recovery.means === 'unknown') return unseen(expected, node);
  const measured = `not back after ${formatDuration(facts.load.toMs - healedMs)}${describeObstacle(obstacle)}`;
  if (staysOut(facts, recovery)) return pass(expected, measured, evidence);
  return inconclusive(expected, measured, `the run ended while ${node} could still have come back`, evidence);
}

function judgeOne(analysis: Analysis, recovery: Recovery, expectation: ExpectedRejoin): Finding {
  const means = typeof expectation.means === 'string' ? [expectation.means] : expectation.means;
  const { within, notBefore } = expectation;
  const least = notBefore === undefined ? '' : `, not before ${notBefore.text}`;
  const expected = `${means.includes('any') ? 'any means' : means.join(' or ')} within ${within.text}${least}`;
  const { node, healedMs, leads, streaming, ms, means: found, evidence } = recovery;
  if (node === null) return inconclusive(expected, '–', 'no fault took a node with PostgreSQL away');
  if (leads) return judgeLeads(means.includes('any'), expected, node);
  if (healedMs === null) return inconclusive(expected, '–', `${node} was never healed`);
  if (!streaming || ms === null)
    return found === 'unknown' ? unseen(expected, node) : notBack(analysis, recovery, expected, node);
  const measured = `${found === 'none' ? 'the stream went on' : found}, ${formatDuration(ms)}`;
  const ids = [...new Set([streaming.event, ...evidence])];
  if (recovery.hadDiverged && means.every((candidate) => candidate === 'restart'))
    return fail(expected, measured, `${node} had diverged, so it cannot have come back by restart.`, ids);
  if (found !== 'unknown' && !means.includes('any') && !means.some((candidate) => candidate === found)) {
    return fail(
      expected,
      measured,
      `${node} ${found === 'none' ? 'kept its stream' : `came back by ${found}`}, not by ${means.join(' or ')}.`,
      ids,
    );
  }
  if (ms > within.ms) {
    const reason = `${node} streamed again only ${formatDuration(ms)} after its heal.`;
    // A rewind or a base backup is all work, which a saturated machine slows from start to end.
    const delay = { during: [{ fromMs: healedMs, toMs: healedMs + ms }], workMs: found === 'none' ? 0 : ms };
    return { ...fail(expected, measured, reason, ids), excessMs: ms - within.ms, delay };
  }
  if (notBefore !== undefined && ms < notBefore.ms)
    return fail(
      expected,
      measured,
      `${node} streamed again ${formatDuration(ms)} after its heal: the hazard did not show.`,
      ids,
    );
  // A user who named no means is not asked for the log that would show them.
  const needsMeans = !means.includes('any') && analysis.limits.rejoin?.origin !== 'prediction';
  if (found !== 'unknown' || !needsMeans) return pass(expected, measured, ids);
  const why = recovery.lacksInfoLines ? NEEDS_INFO : "Patroni's log was not seen";
  return inconclusive(expected, measured, `how ${node} came back is unknown: ${why}`, ids);
}

function unseen(expected: string, node: string): Finding {
  return inconclusive(expected, 'unknown', `nothing shows whether ${node} came back`);
}

function judgeLeads(anyMeans: boolean, expected: string, node: string): Finding {
  const measured = `${node} leads`;
  return anyMeans
    ? pass(expected, measured)
    : fail(expected, measured, `${node} is the leader at the end: there was nothing to rejoin.`, []);
}

function notBack(
  { injections }: Analysis,
  { healedMs, obstacle, evidence }: Recovery,
  expected: string,
  node: string,
): Finding {
  const healed = injections.flatMap((injection) => (injection.healed?.t === healedMs ? injection.healed.id : []));
  const wasReinitialized = injections.findLast((injection) => injection.node === node)?.operation === 'reinit';
  const what = wasReinitialized ? 'reinitialized' : 'healed';
  return fail(expected, 'not back', `${node} was ${what} and never streamed again${describeObstacle(obstacle)}.`, [
    ...healed,
    ...evidence,
  ]);
}
