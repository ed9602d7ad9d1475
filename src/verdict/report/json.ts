import { escapeReordering } from '../../core/reordering.js';
import type { RunResult } from '../explain/run-result.js';

/** Renders run.json. */
export function renderJson(result: RunResult): string {
  return `${escapeReordering(JSON.stringify(result, null, 2))}\n`;
}
