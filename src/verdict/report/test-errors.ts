import type { TestError } from '../../history/test-failed.js';

/** The lines of an error, as the test's runner shows it. */
export function formatTestError({ message, at, diff, isUncaught }: TestError): string[] {
  const text = isUncaught ? `Uncaught: ${message}` : message;
  return [...(at === undefined ? [] : [at]), text, ...(diff === undefined ? [] : ['', diff])].join('\n').split('\n');
}
