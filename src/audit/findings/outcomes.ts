import type { RunResult } from '../../verdict/explain/run-result.js';
import type { Drill } from '../drills/define-drill.js';
import { measuresOf } from './measures.js';
import type { Plan, Trial } from '../plan/plan.js';
import type { DrillOutcome, Measure, Observation } from '../result.js';
import type { KeptRun } from '../twin/store.js';
import { withUsersNames } from './users-names.js';
import type { CancelledCounts } from '../../verdict/measure/results.js';
import { findReadEnd } from '../../verdict/explain/outage-end.js';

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

/** A harm stands, whichever run has shown it. All else is as the last run has found it. */
export function outcomeOf({ name, title }: Drill, ending: Ending | undefined): DrillOutcome {
  const without = { name, title, run: null, measures: [] };
  if (!ending) return { ...without, state: 'not-run' };
  if ('refusal' in ending) return { ...without, state: 'skipped', reason: ending.refusal };
  const { drill, standard } = ending.trial;
  const named = (text: string): string => withUsersNames(text, standard.configuration);
  const all = ending.runs.map(({ result, run, harms }) => {
    const measures = (harms ?? measuresOf(result, drill, standard)).map((one): Measure => ({ ...one, run }));
    return { result, run, measures };
  });
  const runs = all.map(({ run, result: { verdict, cause } }) => ({ run, verdict, cause: cause && named(cause) }));
  const harms = all.flatMap(({ measures }) => measures.filter(({ isHarm }) => isHarm));
  const last = all.findLast(({ result }) => !result.interrupted) ?? (harms.length > 0 ? all.at(-1) : undefined);
  if (!last) return { ...without, state: 'not-run', reason: 'Interrupted, and not judged.', runs };
  const { result } = last;
  const earlier = harms.filter(({ run }) => run !== last.run);
  const own = last.measures.filter(({ isHarm, kind }) => isHarm || !earlier.some((harm) => harm.kind === kind));
  const doubt = result.drill ? result.drill.brokenOff : 'The run has no history, so it cannot be judged again.';
  const open = doubt ?? own.find((one) => one.doubt !== undefined)?.doubt;
  const state = harms.length > 0 ? 'harm' : open && result.verdict === 'pass' ? 'inconclusive' : STATES[result.verdict];
  const reason = state === 'harm' ? open : (result.cause ?? open);
  const { placement } = (all.find(({ run }) => run === harms[0]?.run) ?? last).result;
  const cancelled = sumOf(all.map((one) => one.result.writes.cancelled));
  const withoutStandby = all.reduce((sum, one) => sum + (one.result.writes.withoutStandby ?? 0), 0);
  return {
    ...{ name, title, state, run: harms[0]?.run ?? last.run, runs, measures: [...earlier, ...own] },
    ...(reason && { reason: named(reason) }),
    ...(open === undefined && readOutageOf(result)),
    ...(placement && { placement }),
    ...(cancelled.count > 0 && { cancelled }),
    ...(withoutStandby > 0 && { withoutStandby }),
  };
}

function readOutageOf(result: RunResult): Pick<DrillOutcome, 'readOutage'> {
  const { checks, timings } = result;
  const end = findReadEnd(result);
  const isJudged = checks.some(({ name, verdict }) => name === 'read-outage' && verdict !== 'inconclusive');
  return isJudged ? { readOutage: { ms: timings.readOutageMs, ...(end && { end }) } } : {};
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
  return outcomes.flatMap(({ name, title, run, measures }) => {
    const when = measures.some(({ kind }) => kind === 'no-cluster') ? 'The cluster starts' : title;
    return measures.flatMap((one) =>
      run === null || one.doubt !== undefined ? [] : { run, ...one, drill: name, when },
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
