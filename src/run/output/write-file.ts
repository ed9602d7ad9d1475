import { writeFile } from 'node:fs/promises';
import { stringify } from 'yaml';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { RunDirectory } from './directory.js';

const UNMASKED = '# This copy is not masked. It holds any secret that your scenario or your options have.\n';

/** Writes the scenario as it was run, with all defaults filled in. */
export async function writeScenario(directory: Pick<RunDirectory, 'file'>, scenario: Scenario): Promise<void> {
  await write(directory.file('scenario.yaml'), UNMASKED + stringify(scenario));
}

/** @throws EnvironmentError `REPORT_WRITE` */
export function write(file: string, text: string): Promise<void> {
  return orRefuse(file, () => writeFile(file, text));
}

/** @throws EnvironmentError `REPORT_WRITE`, which names `file`, if the work fails. */
export async function orRefuse(file: string, work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const message = `cannot write ${file}: ${messageOf(error)}`;
    throw new EnvironmentError(message, { code: 'REPORT_WRITE', cause: error, hint: 'Is the disk full?' });
  }
}
