import { hasTag } from '../../verdict/checks/index.js';
import type { Check, Verdict } from '../../verdict/checks/result.js';
import { isDoubt } from '../../verdict/checks/verdict.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { listFailedParts } from '../../verdict/checks/failed-parts.js';
import { allowedMs, judgeRegression, listNewFailures, type MaxRegression } from '../campaign/regression.js';

/** A busy machine can move a worst case by this much and leave its timers as they are. */
const NEAR_MS = 1000;
/** No fault is aimed at these times and counts. Equal runs differ by a default loop_wait, or by a write of each writer. */
const MISS_BY_CHANCE = 10;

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
  /** What fails only with the change, within a check that the base fails too. */
  added: string[];
  /** Another run of each side may settle it. */
  needsRepeat: boolean;
}

/** The run of a side that counts: a failure stands, and a verdict beats none. */
export function pickRun<Run extends { result: RunResult }>(runs: readonly Run[]): Run | undefined {
  const find = (wanted: Verdict): Run | undefined => runs.find(({ result }) => result.verdict === wanted);
  return find('fail') ?? find('pass') ?? runs.at(-1);
}

/**
 * Judges a failure by its runs on both sides. Without runs of the base, the change's own verdict stands.
 * `canInherit`: the scenario is the base's own, so what fails on both sides is not the change's doing.
 */
export function compareRuns(
  base: readonly RunResult[],
  change: readonly [RunResult, ...RunResult[]],
  most: MaxRegression,
  canInherit = true,
): ComparedFailure {
  const { result } = pickRun(change.map((one) => ({ result: one }))) ?? { result: change[0] };
  const [before, now] = [findShortest(base), findShortest(change)];
  const { inherited: old, added } = compareChecks(change, before ? base : []);
  const inherited = canInherit ? old : [];
  const own = inherited.length === 0 ? result.verdict : result.checks.some(isDoubt) ? 'inconclusive' : 'pass';
  const common = { scenario: result.scenario, before, now, inherited, added };
  // A run that the machine has spoiled might have shown the change to be slower.
  const isOpen = own === 'pass' && now && base.length > 0 && base.every(isSpoiled);
  if (!before || !now)
    return { ...common, verdict: isOpen ? 'inconclusive' : own, outcome: 'unknown', needsRepeat: false };
  const allowed = allowedMs(most, before.worstMs);
  const outcome = compareOutages(before, now, allowed, change.length > 1);
  const ofOutcome = outcome === 'slower' ? 'fail' : outcome === 'unclear' ? 'inconclusive' : 'pass';
  const verdict = own === 'pass' || ofOutcome === 'fail' ? ofOutcome : own;
  const needsRepeat = outcome === 'unclear' && own === 'pass' && change.length === 1;
  return { ...common, verdict, outcome, allowedMs: allowed, needsRepeat };
}

function isSpoiled({ verdict, noCluster }: RunResult): boolean {
  return !noCluster && (verdict === 'inconclusive' || verdict === 'error');
}

/** Load lengthens only what no timer explains. So a difference is certain as far as the timers alone show it too. */
function compareOutages(
  before: WorstOutage,
  now: WorstOutage,
  allowed: number,
  isRepeated: boolean,
): ComparedFailure['outcome'] {
  const [longerMs, ofTimersMs] = [now.worstMs - before.worstMs, now.floorMs - before.floorMs];
  const isBusy = before.isMachineBusy || now.isMachineBusy;
  const ends = isBusy
    ? [longerMs - NEAR_MS, longerMs + NEAR_MS, ofTimersMs]
    : [longerMs, isRepeated ? longerMs : ofTimersMs];
  const outcome = judgeRegression({
    before,
    now,
    growth: { low: Math.min(...ends), high: Math.max(...ends) },
    allowed,
  });
  if (outcome !== 'none') return outcome === 'regression' ? 'slower' : 'unclear';
  return (before.isEndless ? !now.isEndless : Math.max(...ends) < -allowed) ? 'faster' : 'same';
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

/** A failed check is old if no more fails within it than in each run of the base. A missed limit is never excused. */
function compareChecks(
  change: readonly RunResult[],
  base: readonly RunResult[],
): Pick<ComparedFailure, 'inherited' | 'added'> {
  const compared = change
    .flatMap(({ checks }) => checks.filter(({ verdict }) => verdict === 'fail'))
    .map((check) => {
      const { name } = check;
      const olds = base.map(({ checks }) => checks.find((one) => one.name === name && one.verdict === 'fail'));
      const holdsLimit = name === 'configuration' || hasTag(name, 'objective');
      if (holdsLimit || olds.length === 0 || olds.includes(undefined)) return { name, isOld: false, added: [] };
      const added = olds.flatMap((old) => (old ? listAddedFailures(old, check) : []));
      return { name, isOld: added.length === 0, added };
    });
  return {
    inherited: compared.every(({ isOld }) => isOld) ? [...new Set(compared.map(({ name }) => name))] : [],
    added: [...new Set(compared.flatMap(({ added }) => added))],
  };
}

/** Returns why a check that fails on both sides has got worse; nothing if it has not. */
function listAddedFailures(old: Check, check: Check): string[] {
  const [before, now] = [{ failures: listFailedParts(old) }, { failures: listFailedParts(check) }];
  const [was, is] = [measureMiss(old), measureMiss(check)];
  const growth = { low: is - was, high: is - was };
  if (judgeRegression({ before, now, growth, allowed: Math.max(was, MISS_BY_CHANCE) }) === 'none') return [];
  const added = listNewFailures(before, now);
  return (added.length > 0 ? added : now.failures).map(({ reason }) => reason);
}

/** The seconds by which a time has missed its limit, or the count that a check has found. */
function measureMiss({ excessMs, measured }: Check): number {
  return excessMs === undefined ? Number(measured) || 0 : excessMs / 1000;
}
