import { stringify } from 'yaml';
import type { Scenario } from '../../scenario/file/schema.js';
import type { RunDirectory } from './directory.js';
import { write } from '../../core/output.js';
import { prepareToStore } from '../../scenario/file/stored.js';

/** Writes the scenario as it was run, with all defaults filled in, and without the user's commands and secrets. */
export async function writeScenario(directory: Pick<RunDirectory, 'file'>, scenario: Scenario): Promise<void> {
  await write(directory.file('scenario.yaml'), stringify(prepareToStore(scenario)));
}
