import { fitsEvidence } from '../../verdict/checks/mistakes.js';
import { byGravity, statusOf, type Diagnosis } from '../findings/diagnose.js';
import { observationsOf } from '../findings/outcomes.js';
import type { DrillOutcome, TriedFix } from '../result.js';
import type { Change } from './change.js';
import { regressionsOf, type Before } from './regressions.js';

/** What the drills say of one fix. `sideEffects`: sentences for its cost. */
export type Proof = Pick<TriedFix, 'status' | 'after' | 'whyNotTried' | 'breaks'> & { sideEffects?: string[] };

export interface Comparison {
  change: Change;
  /** What was measured before the change, and the drills after it. */
  before: Before;
  after: readonly DrillOutcome[];
  /** Why no drill has run after it. */
  whyNot: string | undefined;
}

/** Compares the first harm of a diagnosis with the same drill on the changed twin. */
export function proofOf({ warning, harms: [harm], rivals }: Diagnosis, comparison: Comparison): Proof {
  const { change, before, whyNot } = comparison;
  const notTried = (whyNotTried: string): Proof => ({ status: 'not-tried', whyNotTried });
  const why = change.leftOut.find((one) => one.warning.about === warning.about)?.why ?? whyNot;
  if (why !== undefined) return notTried(why);
  const outcomes = comparison.after.filter(({ name }) => name === harm.drill);
  const seen = observationsOf(outcomes);
  const [after] = seen.filter(({ kind }) => kind === harm.kind).toSorted(byGravity);
  if (!after) return notTried(outcomes[0]?.reason ?? 'no run has measured it');
  // A harm that the old mistake has kept the drill from measuring is not of the change.
  const added = regressionsOf(before, seen);
  const isWorse = added.some((one) => byGravity(one, harm) < 0);
  const status = isWorse ? 'no-help' : statusOf(harm, after, before.findSpreadMs(harm.drill));
  if (after.isMachineBusy && !after.lastsUntilHeal && (status === 'no-help' || status === 'within-spread'))
    return notTried('the machine was busy, which may have hidden its gain');
  const unfixed = rivals.find((other) => !change.made.some(({ about }) => about === other.about));
  if (status === 'no-help' && !isWorse && unfixed)
    return notTried(`another cause of this finding remains (the rule ${unfixed.about})`);
  const hasOtherCause = harm.logLine !== undefined && !fitsEvidence(warning, after);
  if (status === 'no-help' && !isWorse && hasOtherCause) return notTried(`its log line is gone, but ${after.text}`);
  return { after, status, sideEffects: added.map(({ text }) => `With it, ${text}.`) };
}
