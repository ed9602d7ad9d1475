import { EnvironmentError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { RunResult } from '../../verdict/judge/run-result.js';
import type { Executor, Job, JobListener } from '../../run/jobs/job.js';
import type { Runnable } from './drill-job.js';
import type { AuditStore } from './store.js';

/** `alone`: runs without a result are repeated with no twin beside them. `lead`: the first leader gets it back. */
export type Stage = 'drills' | 'rehearsal' | 'fixes' | 'alone' | 'lead';

export interface StageListener extends Pick<JobListener<Job>, 'openView'> {
  onStage: (stage: Stage, runs: { count: number; rehearsals: number; usualMs: number }) => void;
  /** `text`: what the run has shown. */
  onRun: (key: string, text: string, run: { startedAt: string; durationMs: number }) => void;
}

/** One run of an audit. */
export interface Task extends Runnable {
  /** The name of its run directory. */
  key: string;
  isRehearsal?: boolean;
  /** Notes its result. `isOpen`: that has answered nothing. */
  take: (result: RunResult, run: string) => { isOpen: boolean; text: string };
}

export interface StageContext {
  executor: Executor;
  store: AuditStore;
  listener: StageListener;
  seed: number;
  usualMs: number;
  /** Whether runs have others beside them. */
  isParallel: boolean;
  afterRun: () => Promise<unknown>;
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
  const { store, listener, usualMs, isFutile } = context;
  const missing = tasks.filter(({ key, take }) => {
    const stored = store.finishedRun(key);
    return !stored || take(stored, store.runOf(key)).isOpen;
  });
  if (missing.length === 0 || isFutile()) return;
  const announce = (what: Stage, runs: readonly Task[]): void =>
    listener.onStage(what, { count: runs.length, rehearsals: runs.filter((one) => one.isRehearsal).length, usualMs });
  announce(stage, missing);
  const spoilt = await runTogether(missing, context);
  if (spoilt.length === 0 || !context.isParallel || isFutile()) return;
  announce('alone', spoilt);
  for (const task of spoilt) await runTogether([task], context);
}

/** Returns those without an answer, except for errors on a machine that had cores to spare. */
async function runTogether(tasks: readonly Task[], context: StageContext): Promise<Task[]> {
  const { executor, store, listener, afterRun, isFutile } = context;
  const spoilt: Task[] = [];
  const enough = new EnvironmentError('further runs would show nothing');
  const onEnd: JobListener<Job & Task>['onEnd'] = async (task, { result, failure }) => {
    if (result.interrupted && failure) throw failure;
    const { isOpen, text } = task.take(result, store.runOf(task.key));
    if (isOpen && (result.verdict !== 'error' || (result.harness.machine?.saturatedMs ?? 0) > 0)) spoilt.push(task);
    listener.onRun(task.key, text, result);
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
