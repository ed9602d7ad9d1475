import type { RunResult } from '../../explain/run-result.js';

/** All that a run says in words: its headline, and the details below it. */
export function tellRun({ headline, details = '' }: Pick<RunResult, 'headline' | 'details'>): string {
  return `${headline} ${details}`.trim();
}
