import { UsageError } from '../../core/errors.js';
import type { GitSearch } from './git-search.js';
import { addTallies, decide, formatTally, rateOf, type Rates, type Tally } from './sequential.js';

/** One run of the scenario with this commit; null: the run could not tell. */
export type RunCommit = (commit: string) => Promise<'failed' | 'passed' | null>;

export interface Tested {
  commit: string;
  subject: string;
  tally: Tally;
  /** Null: the commit could not be tested. */
  verdict: 'good' | 'bad' | null;
}

export interface Bisection {
  /** The commits that may have changed the behaviour: one, or several where those between could not be tested. */
  found: { commit: string; subject: string }[];
  /** Whether the commit fixed the bug, instead of bringing it in. */
  isFix: boolean;
  tested: Tested[];
  /** All runs of commits with the bug, and of those without. */
  sides: Record<'good' | 'bad', Tally>;
  /** What `git bisect replay` takes. */
  log: string;
}

interface BisectOptions {
  search: GitSearch;
  run: RunCommit;
  /** Runs of each end. They tell how often the bug shows. */
  rounds: number;
  log: (line: string) => void;
}

/** The risk of a wrong commit, over all steps. */
const RISK = 0.05;
/** A commit that needs more runs than this is skipped. */
const MOST_ROUNDS = 40;
/** After this many runs in a row that cannot tell, the commit is skipped. */
const MOST_UNCLEAR = 3;

/**
 * Finds the commit from which on a scenario fails, or passes. Each commit is run until its results are clear, given how
 * often both ends fail: a race may show itself only in some runs. With ends on diverged branches, their merge base is
 * tested first: it tells which of the two has the change.
 * @throws UsageError `BISECT_ENDS` if the runs do not tell the two ends apart.
 */
export async function bisect(options: BisectOptions): Promise<Bisection> {
  let { search } = options;
  const steps = Math.ceil(Math.log2(search.commits + 1)) + (search.isDiverged ? 1 : 0);
  options.log(`${search.commits} commits, about ${steps} steps`);
  const tested = [await testEnd('bad', options), await testEnd('good', options)];
  const rates = ratesOf(tested);
  const test = async (commit: string) => {
    const one = await testCommit(commit, options, (tally) => decide(tally, rates, RISK / steps));
    tested.push(one);
    return one;
  };
  if (search.isDiverged) {
    // By itself `git bisect` gives up where this commit has the bug, and the branch of --good has the fix.
    const { verdict, subject } = await test(search.mergeBase);
    if (verdict === null) throw refused(`the merge base of --good and --bad could not be tested: ${subject}`);
    search = await search.fromMergeBase(verdict);
  }
  let next = await search.begin();
  while ('commit' in next) next = await search.judge((await test(next.commit)).verdict);
  const found = 'found' in next ? [next.found] : next.oneOf;
  const sideOf = (side: 'good' | 'bad') =>
    addTallies(tested.filter(({ verdict }) => verdict === side).map(({ tally }) => tally));
  return {
    found: await Promise.all(found.map(async (commit) => ({ commit, subject: await search.subject(commit) }))),
    isFix: search.wantsFix,
    tested,
    sides: { good: sideOf('good'), bad: sideOf('bad') },
    log: await search.log(),
  };
}

async function testEnd(verdict: 'good' | 'bad', options: BisectOptions): Promise<Tested> {
  const { search, rounds } = options;
  const isDone = ({ failed, passed }: Tally) => (failed + passed < rounds ? null : verdict);
  const end = await testCommit(search.ends[verdict], options, isDone, rounds);
  if (end.verdict !== null) return end;
  throw refused(`the ${verdict} end could not be tested: ${end.subject}`);
}

function ratesOf([bad, good]: readonly Tested[]): Rates {
  if (!bad || !good) throw new Error('two ends have to be tested');
  const rates = { bad: rateOf(bad.tally), good: rateOf(good.tally) };
  const areClear =
    rates.bad > rates.good && decide(bad.tally, rates, RISK) === 'bad' && decide(good.tally, rates, RISK) === 'good';
  if (areClear) return rates;
  throw refused(
    `expected runs that fail at --bad and pass at --good, got ${formatTally(bad.tally)} at ${bad.subject}, ` +
      `and ${formatTally(good.tally)} at ${good.subject}`,
  );
}

function refused(message: string): UsageError {
  return new UsageError(message, {
    code: 'BISECT_ENDS',
    hint: 'For an intermittent bug, raise --rounds; otherwise check the two refs and the scenario.',
  });
}

/** Runs a commit until `judge` knows the verdict. */
async function testCommit(
  commit: string,
  { search, run, log }: BisectOptions,
  judge: (tally: Tally) => 'good' | 'bad' | null,
  mostRounds = MOST_ROUNDS,
): Promise<Tested> {
  const subject = await search.subject(commit);
  const tally: Tally = { failed: 0, passed: 0 };
  let unclear = 0;
  let verdict: Tested['verdict'] = null;
  while (verdict === null && unclear < MOST_UNCLEAR && tally.failed + tally.passed < mostRounds) {
    const outcome = await run(commit);
    unclear = outcome === null ? unclear + 1 : 0;
    if (outcome !== null) tally[outcome] += 1;
    verdict = judge(tally);
  }
  log(`${verdict ?? 'skipped'}: ${formatTally(tally)}: ${subject}`);
  return { commit, subject, tally, verdict };
}
