import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { WORST_FIRST } from '../../verdict/checks/fold.js';
import type { FoundChange } from '../../verdict/report/run-index/changes.js';
import type { UnreadableRun } from '../../verdict/report/run-index/run-index.js';
import { describeError, listDirectoriesWith } from './find-campaigns.js';

/** The stored result of `run --against`. */
export const CHANGE_FILE = 'change.json';

/** The fields that an index shows; the file has more. */
const summarySchema = z.object({
  schemaVersion: z.literal(1),
  kind: z.literal('change'),
  verdict: z.enum(WORST_FIRST),
  headline: z.string(),
  startedAt: z.string(),
  against: z.string(),
  config: z.array(z.string()),
  scenarios: z.array(z.string()),
});

/** @throws ZodError unless it is a stored change of this format. */
export function summarizeChange(stored: unknown): FoundChange['change'] {
  return summarySchema.parse(stored);
}

/** Every change in a folder, which may be a change's own. */
export async function findChanges(folder: string): Promise<(FoundChange | UnreadableRun)[]> {
  const found: (FoundChange | UnreadableRun)[] = [];
  for (const path of await listDirectoriesWith(CHANGE_FILE, folder)) {
    try {
      const change = summarizeChange(JSON.parse(await readFile(join(path, CHANGE_FILE), 'utf8')));
      found.push({ path, hasReport: existsSync(join(path, 'report.html')), change });
    } catch (error) {
      found.push({ path, why: `${CHANGE_FILE} cannot be read: ${describeError(error)}` });
    }
  }
  return found;
}
