import { wallNow } from '../../core/clock.js';
import { EnvironmentError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { Executor, Job, JobListener } from '../../run/jobs/job.js';
import type { Runnable } from './drill-job.js';
import type { AuditStore, KeptRun } from './store.js';

/** `lead`: the first leader gets it back. */
export type Stage = 'drills' | 'rehearsal' | 'fixes' | 'lead';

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
  /** Notes all its runs, of which `last` is the latest. `isOpen`: they have no result, so `--resume` runs it again. */
  take: (runs: readonly KeptRun[], last: KeptRun) => { isOpen: boolean; text: string };
}

export interface StageContext {
  executor: Executor;
  store: AuditStore;
  listener: StageListener;
  seed: number;
  usualMs: number;
  /** The number of runs in each stage that is expected after this one. */
  later?: readonly number[] | undefined;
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

/** Gives a task its stored runs. Undefined if it has none. */
export async function takeKept({ key, take }: Task, store: AuditStore): Promise<ReturnType<Task['take']> | undefined> {
  const runs = await store.keptRuns(key);
  const last = runs.at(-1);
  return last && take(runs, last);
}

/** Runs the tasks that have no stored answer. */
export async function runStage(stage: Stage, all: readonly Task[], context: StageContext): Promise<void> {
  const { executor, store, listener, afterRun, isFutile, usualMs, later } = context;
  const tasks: Task[] = [];
  for (const task of all) if ((await takeKept(task, store))?.isOpen ?? true) tasks.push(task);
  if (tasks.length === 0 || isFutile()) return;
  const rehearsals = tasks.filter(({ isRehearsal }) => isRehearsal).length;
  listener.onStage(stage, { count: tasks.length, rehearsals, usualMs, later });
  const left = new Map(tasks.map((task) => [task.key, task.usualMs]));
  const enough = new EnvironmentError('further runs would show nothing');
  let reducedAtMs = 0;
  const onEnd: JobListener<Job & Task>['onEnd'] = async (task, { result, failure }) => {
    const { text = result.headline } = (await takeKept(task, store)) ?? {};
    if (result.interrupted && failure) {
      context.onInterrupt?.(task.key);
      throw failure;
    }
    left.delete(task.key);
    const leftMs = [...left.values()].reduce((sum: number, ms = 0) => sum + ms, 0);
    listener.onRun(task.key, text, result, task.usualMs === undefined ? undefined : leftMs);
    // The repeat of a starved run costs more time than the run beside it has saved.
    if (result.aborted?.code === 'BASELINE_NOT_REACHED' && Date.parse(result.startedAt) > reducedAtMs) {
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
}
