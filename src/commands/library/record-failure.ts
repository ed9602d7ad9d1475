import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestError, TestFailed } from '../../history/test-failed.js';
import type { RunOutcome } from './outcome.js';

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
  const event: TestFailed = { id: events.length + 1, kind: 'test-failed', t, unc: 0, src: 'test', errors: own };
  await appendFile(join(directory, 'history.ndjson'), `${JSON.stringify(event)}\n`);
  const { rewriteReports } = await import('../../run/output/rejudge.js');
  return { ...outcome, ...(await rewriteReports(directory)) };
}
