import type { RunResult } from '../../verdict/explain/run-result.js';
import { measuresOf } from './measures.js';
import type { Drill, Plan, Trial } from '../plan/plan.js';
import type { DrillOutcome, Measure, Observation } from '../result.js';
import type { KeptRun } from '../twin/store.js';
import { withUsersNames } from './users-names.js';
import type { CancelledCounts } from '../../verdict/measure/results.js';

/** What became of a trial: its runs in order of time, or the reason why there is none. */
export type Ending = { trial: Trial; runs: readonly KeptRun[] } | { refusal: string };

/** By the keys of the trials. */
export type Endings = ReadonlyMap<string, Ending>;

export function resultsOf(endings: Endings): RunResult[] {
  return [...endings.values()].flatMap((one) => ('runs' in one ? one.runs.map(({ result }) => result) : []));
}

const STATES = {
  pass: 'passed',
  fail: 'harm',
  inconclusive: 'inconclusive',
  skipped: 'skipped',
  error: 'error',
} as const;

/** A failure stands, whichever run has shown it. All else is as the last run has found it. */
export function outcomeOf({ name, title, situations }: Drill, ending: Ending | undefined): DrillOutcome {
  const without = { name, title, situations, run: null, measures: [] };
  if (!ending) return { ...without, state: 'not-run' };
  if ('refusal' in ending) return { ...without, state: 'skipped', reason: ending.refusal };
  const named = (text: string): string => withUsersNames(text, ending.trial.standard.configuration);
  const all = ending.runs.map(({ result, run }) => {
    const measures = measuresOf(result).map(({ text, doubt, reason, ...one }): Measure => {
      return { ...one, run, text: named(text), doubt: doubt && named(doubt), reason: reason && named(reason) };
    });
    return { result, run, measures };
  });
  const runs = all.map(({ run, result: { verdict, cause } }) => ({ run, verdict, cause: cause && named(cause) }));
  const failed = all.find(({ result }) => result.verdict === 'fail');
  const last = all.findLast(({ result }) => !result.interrupted) ?? failed;
  if (!last) return { ...without, state: 'not-run', reason: 'Interrupted, and not judged.', runs };
  const others = all.flatMap((one) => (one === last ? [] : one.measures.filter(({ isHarm }) => isHarm)));
  const own = last.measures.filter(({ isHarm, kind }) => isHarm || !others.some((harm) => harm.kind === kind));
  const { result, run } = failed ?? last;
  const cancelled = sumOf(all.map((one) => one.result.writes.cancelled));
  const withoutStandby = all.reduce((sum, one) => sum + (one.result.writes.withoutStandby ?? 0), 0);
  return {
    ...{ ...without, state: STATES[result.verdict], run, runs, measures: [...others, ...own] },
    ...(result.cause && { reason: named(result.cause) }),
    ...(result.placement && { placement: result.placement }),
    ...(cancelled.count > 0 && { cancelled }),
    ...(withoutStandby > 0 && { withoutStandby }),
  };
}

/** The planned drills, and any other that has a run: the return of the lead, or one that a resume has left out. */
export function drillOutcomes({ drills }: Plan, endings: Endings): DrillOutcome[] {
  const further = [...endings].flatMap(([key, ending]) => {
    const isFurther = 'trial' in ending && key === ending.trial.drill.name && !drills.some(({ name }) => name === key);
    return isFurther ? outcomeOf(ending.trial.drill, ending) : [];
  });
  const planned = drills.map((drill) => outcomeOf(drill, endings.get(drill.name)));
  return [...planned, ...further.filter(({ state }) => state !== 'not-run')];
}

/** All that was measured beyond doubt. */
export function observationsOf(outcomes: readonly DrillOutcome[]): Observation[] {
  return outcomes.flatMap(({ name, title, situations, run, measures }) => {
    const when = measures.some(({ kind }) => kind === 'no-cluster') ? 'The cluster starts' : title;
    return measures.flatMap((one) =>
      run === null || one.doubt !== undefined ? [] : { run, ...one, drill: name, when, situations },
    );
  });
}

function sumOf(all: readonly (CancelledCounts | undefined)[]): CancelledCounts {
  const of = (key: keyof CancelledCounts): number => all.reduce((sum, one) => sum + (one?.[key] ?? 0), 0);
  return { count: of('count'), lost: of('lost'), unknown: of('unknown') };
}

/** The commits of all drills whose wait for the standby was cancelled. */
export function cancelledIn(outcomes: readonly DrillOutcome[]): CancelledCounts {
  return sumOf(outcomes.map(({ cancelled }) => cancelled));
}

export function harmsOf(outcomes: readonly DrillOutcome[]): Observation[] {
  return observationsOf(outcomes).filter(({ isHarm }) => isHarm);
}
