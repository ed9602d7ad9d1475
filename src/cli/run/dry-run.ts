import { ExitCode } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { onCommand } from '../../infra/remote/shell.js';
import { prepareJobs, type JobChoices } from '../../run/jobs/prepare.js';
import { stackOfProject, type ComposeOptions } from '../../run/project/compose-project.js';
import { nameHosts } from '../../run/project/hosts-project.js';
import { dryRunOf, formatDryRun, merged, type PlannedCommands } from '../../targets/ssh/dry-run.js';
import { findOnHosts } from '../../targets/ssh/find.js';
import type { CommandResult } from '../scenarios/list.js';
import { wallNow } from '../../core/clock.js';
import { readerOf } from '../../targets/inspect/logs/follow.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import { log } from './run-progress.js';
import { findLogs } from '../../run/observe/logs.js';
import { namePods } from '../../run/project/pods-project.js';
import { findOnPods } from '../../targets/kube/find.js';
import { dryRunOnPods } from '../../targets/kube/plan.js';

/** Prints what these scenarios would run on each host. Itself it runs only the commands that read. */
export async function dryRunCommand(
  selected: readonly string[],
  options: JobChoices & ComposeOptions & { json: boolean },
): Promise<CommandResult> {
  const reading: PlannedCommands[] = [];
  const note =
    (purpose: string) =>
    (host: string, argv: readonly string[]): void =>
      void reading.push({ hosts: [host], purpose, commands: argv.map(shellQuoted).join(' ') });
  onCommand(note('read'));
  const project = await (options.kube === undefined ? findOnHosts(nameHosts(options)) : findOnPods(namePods(options)));
  for (const line of project.routeNotes ?? []) log(line);
  const { remoteOf } = remotesOf(undefined, { runId: '' });
  await Promise.all([findLogs(remoteOf, project.nodes), ...project.nodes.map(({ ref }) => remoteOf(ref).clock())]);
  const fromNow = { sinceWallMs: wallNow().getTime(), hostNow: (): number => wallNow().getTime() };
  for (const { name, ref, logs = [] } of project.nodes) {
    for (const source of logs)
      note('follow a log')(ref.via === 'kube' ? name : ref.id, readerOf(source, fromNow).begin());
  }
  const userStack = stackOfProject(project);
  const jobs = await prepareJobs({ selected, names: selected }, { ...options, userStack }, () => undefined);
  const scenarios = jobs.map(({ scenario }) => scenario);
  const { pods } = project;
  const plan = pods
    ? dryRunOnPods(scenarios, { ...project, pods }, merged(reading))
    : dryRunOf(scenarios, project, merged(reading));
  const stdout = options.json
    ? `${JSON.stringify(plan, null, 2)}\n`
    : formatDryRun(plan, pods && "their container's user");
  return {
    exitCode: plan.scenarios.some(({ skipped }) => skipped !== null) ? ExitCode.inconclusive : ExitCode.pass,
    stdout,
  };
}
