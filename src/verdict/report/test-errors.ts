import { firstLine } from '../../core/errors.js';
import type { TestError } from '../../history/test-failed.js';
import type { RunResult } from '../judge/run-result.js';

/** The headline of a run whose test failed; null for any other run. */
export function describeFailedTest({ testErrors: [first] = [] }: RunResult): string | null {
  return first ? `The test failed: ${firstLine(first.message)}` : null;
}

/** The lines of an error, as the test's runner shows it. */
export function formatTestError({ message, at, diff }: TestError): string[] {
  return [...(at === undefined ? [] : [at]), message, ...(diff === undefined ? [] : ['', diff])].join('\n').split('\n');
}
