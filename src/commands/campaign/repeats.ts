import type { Attempt, Campaign, Comparison, Round, RoundLimit } from './campaign.js';
import { markIncomparableRounds } from './comparable-rounds.js';
import { describeUnclearedMiss, listOtherAttempts } from './load-delay.js';

/**
 * The further runs that a busy machine makes necessary. A repeat has the seed of its round, so its fault comes at the
 * same point of the HA loop: an outage may miss its limit only there, and the baseline has a partner only there.
 */
export interface Repeat {
  /** The index of the cell. */
  cell: number;
  round: Round;
  /** `replace` a round that load has disturbed, or confirm a `miss` or a `regression` that load may explain. */
  purpose: 'replace' | 'miss' | 'regression';
}

/** This many repeats have to agree before a round passes or fails. */
const CONFIRMATIONS = 2;

/** How many disturbed runs of one configuration are replaced. */
function countAllowedReplacements(runs: number): number {
  return Math.max(3, Math.ceil(runs / 2));
}

/** The repeats to run next. Their results decide whether more follow. */
export function listRepeats(campaign: Campaign, comparison: Comparison | null): Repeat[] {
  // A repeat would break the user's own cluster more often than asked.
  if (campaign.projectOptions !== undefined) return [];
  const allowed = countAllowedReplacements(campaign.runs);
  return markIncomparableRounds(campaign).flatMap(({ name, rounds }, cell) => {
    const repeat = (some: Round[], purpose: Repeat['purpose']): Repeat[] =>
      some.map((round) => ({ cell, round, purpose }));
    const asked = rounds.filter(({ isToReplace }) => isToReplace);
    if (asked.length > 0) return repeat(asked, 'replace');
    const used = rounds.flatMap(({ replaced = [] }) => replaced).length;
    const disturbed = rounds.filter(({ isDisturbed, verdict }) => isDisturbed && verdict !== 'fail');
    if (disturbed.length > 0 && used < allowed) return repeat(disturbed.slice(0, allowed - used), 'replace');
    // Load can disturb confirmations too. They get as many replacements again.
    if (used >= 2 * allowed) return [];
    const { roundsToConfirm = [] } = comparison?.cells.find((one) => one.cell === name) ?? {};
    const regressed = rounds.filter(({ round }) => roundsToConfirm.includes(round));
    if (regressed.length > 0) return repeat(regressed, 'regression');
    // One failed round decides the campaign, so misses are confirmed one at a time, the longest outage first.
    if (rounds.some(({ verdict }) => verdict === 'fail')) return [];
    const lengthMs = ({ writeOutageMs }: Round): number => writeOutageMs ?? Number.MAX_VALUE;
    const open = rounds.filter(needsConfirmation).sort((a, b) => lengthMs(b) - lengthMs(a));
    return repeat(open.slice(0, 1), 'miss');
  });
}

function needsConfirmation({ verdict, doubts, isDisturbed, confirmations = [] }: Round): boolean {
  return verdict === 'inconclusive' && doubts !== undefined && !isDisturbed && confirmations.length < CONFIRMATIONS;
}

/** Stores the result of a repeat in its round. */
export function addRepeat(campaign: Campaign, { cell, round: marked, purpose }: Repeat, result: Attempt): void {
  const rounds = campaign.cells[cell]?.rounds ?? [];
  const index = rounds.findIndex(({ round }) => round === marked.round);
  const round = rounds[index];
  if (!round) throw new Error(`the campaign has no round ${marked.round}`);
  const { replaced = [], confirmations = [], isToReplace: _isToReplace, ...first } = round;
  if (purpose === 'replace')
    rounds[index] = keepMiss({
      ...result,
      replaced: [...replaced, { ...first, leftOut: marked.leftOut }, ...confirmations],
    });
  else if (result.isDisturbed && result.verdict !== 'fail')
    rounds[index] = keepMiss({ ...round, replaced: [...replaced, result] });
  else rounds[index] = keepMiss(settle({ ...round, confirmations: [...confirmations, result] }));
}

/** A round does not pass while one of its runs has missed a limit by more than load explains. */
function keepMiss(round: Round): Round {
  const cause = describeUnclearedMiss(round);
  if (cause === undefined || round.verdict !== 'pass') return round;
  const doubts = listOtherAttempts(round).flatMap((one) => one.doubts ?? []);
  const reopen = (limit: RoundLimit): RoundLimit =>
    doubts.some(({ check, miss }) => check === limit.check && miss) ? { ...limit, verdict: 'inconclusive' } : limit;
  return { ...round, verdict: 'inconclusive', cause, limits: round.limits?.map(reopen) };
}

/** The round with the verdict that follows from its confirmations. If they disagree, it stays inconclusive. */
function settle(round: Round): Round {
  const { verdict, doubts = [], confirmations = [] } = round;
  const failed = confirmations.find((one) => one.verdict === 'fail');
  if (failed && verdict !== 'fail')
    return { ...round, verdict: 'fail', cause: `Its repeat failed: ${failed.cause}`, limits: failed.limits };
  if (verdict !== 'inconclusive' || doubts.length === 0) return round;
  const passed = confirmations.filter((one) => one.verdict === 'pass');
  if (passed.length >= CONFIRMATIONS || passed.some(({ isMachineBusy }) => !isMachineBusy)) {
    const uncleared = describeUnclearedMiss(round);
    if (uncleared !== undefined) return { ...round, cause: uncleared };
    const limits = decideLimits(round, doubts, { verdict: 'pass', isRefuted: true });
    return { ...round, verdict: 'pass', cause: null, limits };
  }
  const misses = (one: Attempt, name: string): boolean =>
    one.doubts?.some(({ check, miss }) => check === name && miss !== undefined) === true;
  const confirmed = doubts.find(
    ({ check }) => misses(round, check) && confirmations.filter((one) => misses(one, check)).length >= CONFIRMATIONS,
  );
  if (!confirmed) return round;
  const cause = `${confirmed.miss} The machine was busy, but ${CONFIRMATIONS} repeats failed in the same way.`;
  return { ...round, verdict: 'fail', cause, limits: decideLimits(round, [confirmed], { verdict: 'fail' }) };
}

function decideLimits(
  { limits }: Round,
  doubts: readonly { check: string }[],
  decision: Partial<RoundLimit>,
): Round['limits'] {
  const isOpen = ({ check, verdict }: RoundLimit): boolean =>
    verdict === 'inconclusive' && doubts.some((doubt) => doubt.check === check);
  return limits?.map((limit) => (isOpen(limit) ? { ...limit, ...decision } : limit));
}
