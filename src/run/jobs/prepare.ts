import { UsageError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadStackFile } from '../../scenario/file/stack-file.js';
import { loadToRun, type Choices } from '../../scenario/file/to-run.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { listChoices, reproduceCommand } from '../output/reproduce.js';
import type { Job } from './job.js';

export interface JobChoices extends Choices {
  out: string;
  /** By default each job gets a new one. */
  seed?: number | undefined;
}

/** The job of a scenario file. */
export interface FileJob extends Job {
  file: string;
}

/** Reads and checks a scenario, by its name or file. @throws UsageError for a bad one */
export async function prepareJob(name: string, choices: JobChoices): Promise<FileJob> {
  const { out, seed = freshSeed(), ...ofStack } = choices;
  const file = await findScenario(name);
  const scenario = await loadToRun(file, ofStack);
  const stack = await resolveStack(scenario.stack);
  const chosen = { ...listChoices(scenario), chosenRoutes: choices.routes };
  const reproduce = await reproduceCommand({ scenario: scenario.name, seed, ...chosen }, file);
  return { scenario, ...stack, file, seed, out, reproduce };
}

/**
 * The jobs of the `selected` scenarios. Leaves out what makes no sense on the user's stack file, unless it is among the
 * `names` that the user typed.
 * @throws UsageError for a bad scenario, or if none is left
 */
export async function prepareJobs(
  { selected, names }: { selected: readonly string[]; names: readonly string[] },
  choices: JobChoices,
  log: (line: string) => void,
): Promise<FileJob[]> {
  const jobs: FileJob[] = [];
  let unfit: UsageError | undefined;
  // A bad stack file fits no scenario.
  if (choices.stack !== undefined && !choices.userStack) await loadStackFile(choices.stack);
  for (const name of selected) {
    try {
      jobs.push(await prepareJob(name, choices));
    } catch (error) {
      if (choices.stack === undefined || names.includes(name) || !(error instanceof UsageError)) throw error;
      unfit ??= error;
      log(`left out, since it does not fit ${choices.stack}: ${error.message}`);
    }
  }
  if (jobs.length === 0 && unfit) throw unfit;
  return jobs;
}
