import { wallNow } from '../../core/clock.js';
import { EnvironmentError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { Executor, Job, JobListener } from '../../run/jobs/job.js';
import { isExcusedByMachine } from '../../run/jobs/repeats.js';
import type { Runnable } from './drill-job.js';
import type { AuditStore, KeptRun } from './store.js';

/** `alone`: runs without a sure result are repeated with no twin beside them. `lead`: the first leader gets it back. */
export type Stage = 'drills' | 'rehearsal' | 'fixes' | 'alone' | 'lead';

export interface StageListener extends Pick<JobListener<Job>, 'openView'> {
  onStage: (
    stage: Stage,
    runs: { count: number; rehearsals: number } & Pick<StageContext, 'usualMs' | 'later'>,
  ) => void;
  /** `text`: what the run has shown. `leftMs`: how long the remaining runs take, if each has a forecast of its own. */
  onRun: (key: string, text: string, run: { startedAt: string; durationMs: number }, leftMs?: number) => void;
}

/** One run of an audit. */
export interface Task extends Runnable {
  /** The name of its run directory. */
  key: string;
  isRehearsal?: boolean;
  /** Roughly how long it takes. */
  usualMs?: number | undefined;
  /**
   * Notes all its runs, of which `last` is the latest. `isOpen`: they have left a question open. `isInDoubt`: chance or a
   * busy machine may have given the answer.
   */
  take: (runs: readonly KeptRun[], last: KeptRun) => { isOpen: boolean; isInDoubt?: boolean; text: string };
}

export interface StageContext {
  executor: Executor;
  store: AuditStore;
  listener: StageListener;
  seed: number;
  usualMs: number;
  /** The number of runs in each stage that is expected after this one. */
  later?: readonly number[] | undefined;
  /** `parallel`: runs have others beside them. `real`: a repeat would break the user's cluster more often than announced. */
  mode: 'parallel' | 'serial' | 'real';
  afterRun: () => Promise<unknown>;
  /** Called in place of `listener.onRun` for a run that Ctrl-C has ended. */
  onInterrupt?: (key: string) => void;
  /** Whether further runs would show nothing. */
  isFutile: () => boolean;
}

export function jobOf(task: Task, { store, seed }: Pick<StageContext, 'store' | 'seed'>): Job & Task {
  const file = shownPath(`${store.path}/${store.runOf(task.key)}/scenario.yaml`);
  const options = [task.scenario.stack.project?.options, `--seed ${seed}`].filter(Boolean).join(' ');
  const reproduce = `patroni-chaos run ${shellQuoted(file)} ${options}`;
  return { ...task, seed, out: store.path, reproduce, createDirectory: () => store.createRun(task.key) };
}

/** Runs the tasks that have no stored answer, and then once more, alone, those that load may have spoilt. */
export async function runStage(stage: Stage, tasks: readonly Task[], context: StageContext): Promise<void> {
  const { store, listener, usualMs, later, isFutile } = context;
  const missing: Task[] = [];
  const doubted = new Set<string>();
  for (const task of tasks) {
    const { isOpen = true, isInDoubt } = (await takeKept(task, store)) ?? {};
    if (isOpen) missing.push(task);
    else if (isInDoubt) doubted.add(task.key);
  }
  const announce = (what: Stage, runs: readonly Task[]): void =>
    listener.onStage(what, {
      count: runs.length,
      rehearsals: runs.filter((one) => one.isRehearsal).length,
      usualMs,
      later,
    });
  if (missing.length > 0 && !isFutile()) {
    announce(stage, missing);
    for (const { key } of await runTogether(missing, context)) doubted.add(key);
  }
  const spoilt = tasks.filter(({ key }) => doubted.has(key));
  if (spoilt.length === 0 || context.mode === 'real' || isFutile()) return;
  announce('alone', spoilt);
  for (const task of spoilt) await runTogether([task], context);
}

/** Gives a task its stored runs. Undefined if it has none. */
async function takeKept(
  { key, scenario, take }: Task,
  store: AuditStore,
): Promise<ReturnType<Task['take']> | undefined> {
  const runs = await store.keptRuns(key, scenario);
  const last = runs.at(-1);
  return last && take(runs, last);
}

/** Returns those without an answer that the machine, or the runs beside them, may have spoilt. */
async function runTogether(tasks: readonly Task[], context: StageContext): Promise<Task[]> {
  const { executor, store, listener, afterRun, isFutile, mode } = context;
  const spoilt: Task[] = [];
  const left = new Map(tasks.map(({ key, usualMs }) => [key, usualMs]));
  const enough = new EnvironmentError('further runs would show nothing');
  let reducedAtMs = 0;
  const onEnd: JobListener<Job & Task>['onEnd'] = async (task, { result, failure }) => {
    const { isOpen = true, isInDoubt = false, text = result.headline } = (await takeKept(task, store)) ?? {};
    if (result.interrupted && failure) {
      context.onInterrupt?.(task.key);
      throw failure;
    }
    const wasCrowded =
      mode === 'parallel' && (result.verdict !== 'error' || (result.harness.machine?.saturatedMs ?? 0) > 0);
    if (isInDoubt || (isOpen && (wasCrowded || isExcusedByMachine({ result, failure })))) spoilt.push(task);
    left.delete(task.key);
    const leftMs = [...left.values()].reduce((sum: number, ms = 0) => sum + ms, 0);
    listener.onRun(task.key, text, result, task.usualMs === undefined ? undefined : leftMs);
    // The repeat of a starved run costs more time than the run beside it has saved.
    if (result.drill?.errorCode === 'BASELINE_NOT_REACHED' && Date.parse(result.startedAt) > reducedAtMs) {
      executor.runFewer?.();
      reducedAtMs = wallNow().getTime();
    }
    await afterRun();
    if (isFutile()) throw enough;
  };
  try {
    await executor.runAll(
      tasks.map((task) => jobOf(task, context)),
      { openView: listener.openView, onEnd },
    );
  } catch (error) {
    if (error !== enough) throw error;
  }
  return spoilt;
}
