/** Runs of one commit. Those that could not tell are not in it. */
export interface Tally {
  failed: number;
  passed: number;
}

/** How often a run fails with the bug, and without it. */
export interface Rates {
  bad: number;
  good: number;
}

/** The share of failed runs, by Laplace's rule: a few runs never prove that it is 0 or 1. */
export function rateOf({ failed, passed }: Tally): number {
  return (failed + 1) / (failed + passed + 2);
}

/**
 * Wald's sequential probability ratio test: whether the runs so far show the one rate or the other; null: more runs are
 * needed. It errs at most with probability `risk`, on both sides.
 */
export function decide({ failed, passed }: Tally, { bad, good }: Rates, risk: number): 'bad' | 'good' | null {
  const evidence = failed * Math.log(bad / good) + passed * Math.log((1 - bad) / (1 - good));
  const enough = Math.log((1 - risk) / risk);
  if (evidence >= enough) return 'bad';
  return evidence <= -enough ? 'good' : null;
}

export function addTallies(tallies: readonly Tally[]): Tally {
  const sum = (of: keyof Tally) => tallies.reduce((total, tally) => total + tally[of], 0);
  return { failed: sum('failed'), passed: sum('passed') };
}

/** "3 of 5 runs failed" */
export function formatTally({ failed, passed }: Tally): string {
  return `${failed} of ${failed + passed} ${failed + passed === 1 ? 'run' : 'runs'} failed`;
}
