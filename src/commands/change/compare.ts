import { hasTag } from '../../verdict/checks/index.js';
import type { Check, Verdict } from '../../verdict/checks/result.js';
import { isDoubt } from '../../verdict/checks/verdict.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { allowedMs, type MaxRegression } from '../campaign/regression.js';

/** The worst cases of equal runs differ by what the promotion takes, which is up to a second or so. */
export const DEFAULT_OF_CHANGE: MaxRegression = { text: '10 %, at least 2 s', share: 0.1, floorMs: 2000 };
/** A busy machine can move a worst case by this much and leave its timers as they are. */
const NEAR_MS = 1000;

/** The longest that a failure can keep any sender from writing. */
export interface WorstOutage {
  worstMs: number;
  /** The part that timers make certain on any machine. */
  floorMs: number;
  /** It did not end by itself, so it is at least `worstMs`. */
  isEndless: boolean;
  isMachineBusy: boolean;
}

/** One failure, before and after a change. */
export interface ComparedFailure {
  scenario: string;
  verdict: Verdict;
  /** `unclear`: the machine can have made the difference. `unknown`: a side has no figure. */
  outcome: 'same' | 'slower' | 'faster' | 'unclear' | 'unknown';
  before?: WorstOutage | undefined;
  now?: WorstOutage | undefined;
  /** How much longer the worst case may be. */
  allowedMs?: number;
  /** The checks that fail on both sides, and that hold no limit. They do not fail the change. */
  inherited: string[];
  /** Another run of each side may settle it. */
  needsRepeat: boolean;
}

/** The run of a side that counts: a failure stands, and a verdict beats none. */
export function pickRun<Run extends { result: RunResult }>(runs: readonly Run[]): Run | undefined {
  const find = (wanted: Verdict): Run | undefined => runs.find(({ result }) => result.verdict === wanted);
  return find('fail') ?? find('pass') ?? runs.at(-1);
}

/** Judges a failure by its runs on both sides. Without runs of the base, the change's own verdict stands. */
export function compareRuns(
  base: readonly RunResult[],
  change: readonly [RunResult, ...RunResult[]],
  most: MaxRegression,
): ComparedFailure {
  const { result } = pickRun(change.map((one) => ({ result: one }))) ?? { result: change[0] };
  const [before, now] = [findShortest(base), findShortest(change)];
  const inherited = before ? listInherited(result, base) : [];
  const own = inherited.length === 0 ? result.verdict : result.checks.some(isDoubt) ? 'inconclusive' : 'pass';
  const common = { scenario: result.scenario, before, now, inherited };
  if (!before || !now) return { ...common, verdict: own, outcome: 'unknown', needsRepeat: false };
  const allowed = allowedMs(most, before.worstMs);
  const outcome = compareOutages(before, now, allowed, change.length > 1);
  const ofOutcome = outcome === 'slower' ? 'fail' : outcome === 'unclear' ? 'inconclusive' : 'pass';
  const verdict = own === 'pass' || ofOutcome === 'fail' ? ofOutcome : own;
  const needsRepeat = outcome === 'unclear' && own === 'pass' && change.length === 1;
  return { ...common, verdict, outcome, allowedMs: allowed, needsRepeat };
}

/** Load lengthens only what no timer explains. So a difference is the change's if the timers alone show it too. */
function compareOutages(
  before: WorstOutage,
  now: WorstOutage,
  allowed: number,
  isRepeated: boolean,
): ComparedFailure['outcome'] {
  if (before.isEndless || now.isEndless) return !now.isEndless ? 'faster' : before.isEndless ? 'same' : 'slower';
  const [longerMs, ofTimersMs] = [now.worstMs - before.worstMs, now.floorMs - before.floorMs];
  const isBusy = before.isMachineBusy || now.isMachineBusy;
  const isNear = longerMs > allowed !== ofTimersMs > allowed || (isBusy && Math.abs(longerMs - allowed) < NEAR_MS);
  if (isNear && (isBusy || !isRepeated)) return 'unclear';
  return longerMs > allowed ? 'slower' : longerMs < -allowed ? 'faster' : 'same';
}

/** Chance and load only add to a worst case, so the shortest of several is the truest. */
function findShortest(runs: readonly RunResult[]): WorstOutage | undefined {
  const all = runs.flatMap((result) => measureWorst(result) ?? []);
  return all.find(({ isEndless }) => isEndless) ?? all.toSorted((a, b) => a.worstMs - b.worstMs)[0];
}

/** Undefined for a run that has not measured its failure. */
function measureWorst({ outages, timings, checks, noCluster, verdict }: RunResult): WorstOutage | undefined {
  const hasHit = checks.some(({ name, verdict: own }) => name === 'fault-effective' && own === 'pass');
  if (!hasHit || !timings.writeOutages || noCluster || verdict === 'error' || verdict === 'skipped') return undefined;
  const ofWrites = outages.filter(({ kind }) => kind !== 'reads');
  return {
    worstMs: Math.max(0, ...ofWrites.map(({ worstMs }) => worstMs)),
    floorMs: Math.max(0, ...ofWrites.map(({ floorMs }) => floorMs)),
    isEndless: ofWrites.some(
      ({ end, endlessWait }) => (end !== undefined && end !== 'healed') || endlessWait !== undefined,
    ),
    isMachineBusy: timings.isMachineBusy === true,
  };
}

/** Returns all failed checks of a run if the base has each of them too, and else none. */
function listInherited({ checks }: RunResult, base: readonly RunResult[]): string[] {
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  const isOld = ({ name }: Check): boolean =>
    base.every((run) => run.checks.some((one) => one.name === name && one.verdict === 'fail'));
  const holdsLimit = ({ name }: Check): boolean => name === 'configuration' || hasTag(name, 'objective');
  return failed.every((check) => isOld(check) && !holdsLimit(check)) ? failed.map(({ name }) => name) : [];
}
