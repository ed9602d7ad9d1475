import { join } from 'node:path';
import { append } from '../../core/output.js';
import type { TestError, TestFailed } from '../../history/test-failed.js';
import type { RunOutcome } from './outcome.js';
import { maskEvent } from '../../history/mask-event.js';

/**
 * Adds a test's errors to the history of its run, which is over, and writes the reports again. A test may well assert
 * after `finish()`. An error that only repeats why the run ended early is ours, and is left out.
 */
export async function recordFailure(
  outcome: RunOutcome,
  errors: readonly TestError[],
  failedAt: Date,
): Promise<RunOutcome> {
  const { events, directory, result, failure } = outcome;
  const own = errors.filter(({ message }) => message !== failure?.message);
  if (own.length === 0) return outcome;
  const t = Math.min(failedAt.getTime() - Date.parse(result.startedAt), result.durationMs);
  appendFailure(directory, { id: events.length + 1, t, errors: own });
  const { rewriteReports } = await import('../../run/output/rejudge.js');
  return { ...outcome, ...(await rewriteReports(directory)) };
}

/** Writes past the run's recorder, which is closed by now, or dies with its process. */
export function appendFailure(directory: string, { id, t, errors }: Pick<TestFailed, 'id' | 't' | 'errors'>): void {
  const event: TestFailed = { id, kind: 'test-failed', t, unc: 0, src: 'test', errors };
  maskEvent(event);
  append(join(directory, 'history.ndjson'), `${JSON.stringify(event)}\n`);
}
