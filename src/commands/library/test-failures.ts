import { wallNow } from '../../core/clock.js';
import type { TestError } from '../../history/test-failed.js';
import type { RunState } from '../../run/run-state.js';
import type { RunOutcome } from './outcome.js';
import { readError } from './read-error.js';
import { appendFailure, recordFailure } from './record-failure.js';

/** A broken worker can throw without end. */
const MOST_UNCAUGHT = 3;

/** Hands over a test's errors, if any. Resolves when the run is over, and its reports have them. */
export type ReportErrors = (errors: readonly TestError[]) => Promise<RunOutcome>;

/** Collects what fails an application's test: what its runner hands over, and what the process leaves uncaught. */
export function collectFailures(run: RunState, running: Promise<RunOutcome>): ReportErrors {
  const uncaught: TestError[] = [];
  const stop = watchUncaught((thrown, isFatal) => {
    const error: TestError = { ...readError(thrown), isUncaught: true };
    const isNew = uncaught.every(({ message }) => message !== error.message);
    if (isNew && uncaught.length < MOST_UNCAUGHT) uncaught.push(error);
    if (isFatal)
      appendFailure(run.directory.path, { id: run.recorder.events.length + 1, t: run.clock.now(), errors: uncaught });
  });
  // Released first: the end of the cluster also breaks the pools that a test has left open.
  run.cleanup.add('the watch for uncaught errors', stop);
  let latest = running;
  return (errors) => {
    const failedAt = wallNow();
    latest = latest.then((outcome) => recordFailure(outcome, [...uncaught.splice(0), ...errors], failedAt));
    return latest;
  };
}

/**
 * Reports the process's uncaught exceptions and unhandled rejections, and leaves their handling as it is. `isFatal`: the
 * process is about to end. Returns the function that stops it.
 */
export function watchUncaught(
  report: (error: unknown, isFatal: boolean) => void,
  source: NodeJS.EventEmitter = process,
): () => void {
  let isWatching = true;
  const onException = (error: unknown): void => report(error, source.listenerCount('uncaughtException') === 0);
  const onRejection = (error: unknown): void => {
    report(error, false);
    queueMicrotask(awaitRejection);
  };
  // Without any listener, Node makes an exception of a rejection. Vitest ignores one if it finds a listener beside its
  // own, so ours runs first and is gone by then.
  const awaitRejection = (): void => {
    if (isWatching && source.listenerCount('unhandledRejection') > 0)
      source.prependOnceListener('unhandledRejection', onRejection);
  };
  source.on('uncaughtExceptionMonitor', onException);
  awaitRejection();
  return () => {
    isWatching = false;
    source.off('uncaughtExceptionMonitor', onException);
    source.off('unhandledRejection', onRejection);
  };
}
