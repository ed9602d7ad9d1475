import type { Analysis } from '../analysis.js';
import type { Check } from '../run-result.js';
import { causeOf } from '../verdict.js';
import { longestHangOf, neverAnsweredOf, type Hang } from './hang.js';
import { outageUntilHeal } from './until-heal.js';

/** What the checks of `expect.drill` have measured, for the page of an audit or a game day. */
export interface DrillSummary {
  /** Why the run did not come to its end; absent if it did. Only the checks of PROOFS count then. */
  brokenOff?: string;
  /** The code of the error that broke it off. */
  errorCode?: string;
  /** Only a heal ended a write outage, or nothing did. */
  lastsUntilHeal: boolean;
  hang?: Hang | undefined;
  neverAnswered: ReturnType<typeof neverAnsweredOf>;
}

/** A failure of these is proof, however little of a run took place. */
export const PROOFS = ['cluster-forms', 'stale-writes', 'routed-split-brain', 'lost-writes', 'misroutes'];

/** The failed checks that stand although the drill was broken off. */
export function standingFailures({ scenario, facts }: Analysis, checks: readonly Check[]): Check[] {
  if (!scenario.expect.drill || !facts.aborted) return [];
  return checks.filter(({ name, verdict }) => verdict === 'fail' && PROOFS.includes(name));
}

export function drillSummaryIn(analysis: Analysis): { drill?: DrillSummary } {
  const { scenario, facts } = analysis;
  if (!scenario.expect.drill) return {};
  const brokenOff = causeOf('pass', [], facts.aborted);
  return {
    drill: {
      ...(brokenOff !== null && { brokenOff, errorCode: facts.aborted?.code ?? '' }),
      lastsUntilHeal: outageUntilHeal(analysis) !== null,
      hang: longestHangOf(analysis),
      neverAnswered: neverAnsweredOf(analysis),
    },
  };
}
