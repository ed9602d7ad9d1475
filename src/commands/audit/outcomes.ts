import type { CancelledCounts, RunResult } from '../../verdict/judge/run-result.js';
import type { Drill } from './drills.js';
import { measuresOf } from './measures.js';
import type { Plan, Trial } from './plan.js';
import type { DrillOutcome, Observation } from './result.js';
import { withUsersNames } from './users-names.js';

/** What became of a trial: a run, or the reason why there is none. */
export type Ending = { trial: Trial; result: RunResult; run: string } | { refusal: string };

/** By the keys of the trials. */
export type Endings = ReadonlyMap<string, Ending>;

export function resultsOf(endings: Endings): RunResult[] {
  return [...endings.values()].flatMap((one) => ('result' in one ? one.result : []));
}

export function outcomeOf({ name, title }: Drill, ending: Ending | undefined): DrillOutcome {
  const without = { name, title, run: null, measures: [] };
  if (!ending) return { ...without, state: 'not-run' };
  if ('refusal' in ending) return { ...without, state: 'skipped', reason: ending.refusal };
  const { trial, result, run } = ending;
  const measures = measuresOf(result, trial.drill, trial.standard);
  const { cancelled } = result.writes;
  const ran = { name, title, run, measures, ...(cancelled && { cancelled }) };
  if (measures.length === 0) {
    const state = result.verdict === 'error' || result.verdict === 'skipped' ? result.verdict : 'inconclusive';
    return { ...ran, state, reason: withUsersNames(result.cause ?? result.headline, trial.standard.configuration) };
  }
  const reason = measures.find(({ doubt }) => doubt !== undefined)?.doubt;
  if (measures.some(({ isHarm, doubt }) => isHarm && doubt === undefined)) return { ...ran, state: 'harm', reason };
  return { ...ran, state: reason === undefined ? 'passed' : 'inconclusive', reason };
}

export function drillOutcomes({ drills }: Plan, endings: Endings): DrillOutcome[] {
  return drills.map((drill) => outcomeOf(drill, endings.get(drill.name)));
}

/** All that was measured beyond doubt. */
export function observationsOf(outcomes: readonly DrillOutcome[]): Observation[] {
  return outcomes.flatMap(({ name, title, run, measures }) => {
    const when = measures.some(({ kind }) => kind === 'no-cluster') ? 'The cluster starts' : title;
    return measures.flatMap((one) =>
      run === null || one.doubt !== undefined ? [] : { ...one, drill: name, when, run },
    );
  });
}

/** The commits of all drills whose wait for the standby was cancelled. */
export function cancelledIn(outcomes: readonly DrillOutcome[]): CancelledCounts {
  const sumOf = (key: keyof CancelledCounts): number =>
    outcomes.reduce((sum, one) => sum + (one.cancelled?.[key] ?? 0), 0);
  return { count: sumOf('count'), lost: sumOf('lost'), unknown: sumOf('unknown') };
}

export function harmsOf(outcomes: readonly DrillOutcome[]): Observation[] {
  return observationsOf(outcomes).filter(({ isHarm }) => isHarm);
}
