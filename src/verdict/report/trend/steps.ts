import type { Measured } from './series.js';

/** A campaign whose median differs from that of an earlier one by more than chance and noise explain. */
export interface Step {
  isWorse: boolean;
  fromMs: number;
  toMs: number;
}

/** As the default of --max-regression. */
const LEAST = { share: 0.1, ms: 500 };
/** The range of fewer rounds says too little about their spread, so their median has to change by half. */
const FEW = { rounds: 4, share: 0.5 };

/** Whether a campaign's figures can show a change. Undecided rounds are no evidence of one. */
export function isEvidence({ figures, undecidedRounds, rounds }: Measured): boolean {
  return figures !== undefined && 2 * undecidedRounds < rounds;
}

/** Each median has to lie outside the other's confidence interval, or outside the range of its rounds if they are few. */
export function findStep(before: Measured, after: Measured): Step | undefined {
  const [from, to] = [before.figures, after.figures];
  if (!from || !to || !isEvidence(before) || !isEvidence(after) || before.isOfCuts !== after.isOfCuts) return undefined;
  const isLonger = to.p50Ms > from.p50Ms;
  const [short, long] = isLonger ? [from, to] : [to, from];
  const share = Math.min(before.rounds, after.rounds) < FEW.rounds ? FEW.share : LEAST.share;
  const isLarge = long.p50Ms - short.p50Ms > Math.max(LEAST.ms, share * short.p50Ms);
  const isApart =
    long.p50Ms > (short.p50Interval?.high ?? short.maxMs) && short.p50Ms < (long.p50Interval?.low ?? long.minMs);
  // An outage that did not end by itself can only be shown to be the longer one.
  if (!isLarge || !isApart || short.lowerBounds.includes('p50Ms')) return undefined;
  return { isWorse: isLonger !== after.isOfCuts, fromMs: from.p50Ms, toMs: to.p50Ms };
}
