import { withExecutor } from '../../commands/campaign/executor.js';
import { planBatches } from '../../commands/campaign/queue/choose-workers.js';
import type { Execution } from '../../commands/request/parts.js';
import type { Request } from '../../commands/request/request.js';
import type { JobContext, JobListener } from '../../run/jobs/job.js';
import { prepareJobs, type FileJob, type JobChoices } from '../../run/jobs/prepare.js';
import { ACCEPTANCE } from '../../scenario/file/acceptance-schema.js';
import { readChoices } from './read-choices.js';
import { log } from './run-progress.js';
import type { ReadOptions } from '../../deployment/input/read-config.js';

/** From the scenarios that `run` was asked for to their runs, with or without `--against`. */

export type Selected = Parameters<typeof prepareJobs>[0];

interface SelectionOptions extends Pick<Execution, 'attach' | 'attachTo'>, Pick<JobChoices, 'out' | 'seed'> {
  tag?: string | undefined;
  defer?: ReadOptions['defer'];
  /** Gets what the reading of the user's files has to say. */
  say?: (line: string) => void;
  check?: ReadOptions['check'];
}

/** Reads the configuration and the scenarios, and narrows `selection` to what applies. @throws UsageError */
export async function prepareSelection(
  selection: Selected,
  { stack, target }: Request,
  { attach, attachTo, out, seed, tag, check, defer, say = log }: SelectionOptions,
): Promise<{ choices: JobChoices; jobs: FileJob[] }> {
  const choices = {
    ...(await readChoices(stack, selection.selected[0], { log: say, attach, attachTo, check, defer })),
    out,
    seed,
  };
  return { choices, jobs: await prepareApplying(selection, { ...choices, awaitsCluster: target !== undefined }, tag) };
}

/**
 * As `prepareSelection`, but `show` gets the jobs before a release is fetched or an image is built. If that was needed,
 * the files are read again, since a release that cannot be had changes the test cluster.
 */
export async function prepareAndShow(
  selection: Selected,
  request: Request,
  options: SelectionOptions,
  show: (jobs: readonly FileJob[]) => Promise<void>,
): ReturnType<typeof prepareSelection> {
  const said = new Set<string>();
  const say = (line: string): void => {
    if (!said.has(line)) log(line);
    said.add(line);
  };
  const work = { isDeferred: false };
  const first = await prepareSelection(selection, request, {
    ...options,
    say,
    defer: () => void (work.isDeferred = true),
  });
  await show(first.jobs);
  return work.isDeferred ? prepareSelection(selection, request, { ...options, say }) : first;
}

/** Takes the failures that do not apply to the user's cluster out of the acceptance test, and says why. */
export async function prepareApplying(selection: Selected, choices: JobChoices, tag?: string): Promise<FileJob[]> {
  const { userStack, listLeftOut } = choices;
  const reasons = (tag === ACCEPTANCE && userStack && (await listLeftOut?.(userStack))) || new Map<string, string>();
  const leftOut = selection.selected.filter((name) => reasons.has(name) && !selection.names.includes(name));
  for (const name of leftOut) log(`${name} is left out. ${reasons.get(name)}`);
  selection.selected = selection.selected.filter((name) => !leftOut.includes(name));
  return prepareJobs(selection, choices, log);
}

/** Runs jobs on test clusters, as many at a time as the machine carries. @throws as withExecutor */
export async function runOnMachine<J extends FileJob>(
  jobs: readonly J[],
  given: Execution,
  listen: (jobs: readonly J[], execution: Execution) => JobListener<J>,
  context: JobContext,
): Promise<void> {
  const batches = await planBatches(given, jobs);
  const listener = listen(jobs, batches[0]?.execution ?? given);
  for (const batch of batches) {
    const { workers } = batch.execution;
    if (workers !== undefined && given.workers === undefined)
      log(`${batch.jobs.length} runs, ${workers} at a time. With --workers 1, they go one by one.`);
    await withExecutor(batch, { jobs: batch.jobs, ...context }, (executor) => executor.runAll(batch.jobs, listener));
  }
}
