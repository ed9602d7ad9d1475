import { ExitCode } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { onCommand } from '../../remote/ssh/remote.js';
import { prepareJobs, type JobChoices } from '../../run/jobs/prepare.js';
import { stackOfProject, type ComposeOptions } from '../../run/project/compose-project.js';
import { nameHosts } from '../../run/project/hosts-project.js';
import { dryRunOf, formatDryRun, merged, type PlannedCommands } from '../../user-hosts/dry-run.js';
import { findOnHosts } from '../../user-hosts/find.js';
import type { CommandResult } from '../scenarios/list.js';

/** Prints what these scenarios would run on each host. Itself it runs only the commands that read. */
export async function dryRunCommand(
  selected: readonly string[],
  options: JobChoices & ComposeOptions & { json: boolean },
): Promise<CommandResult> {
  const reading: PlannedCommands[] = [];
  onCommand((host, argv) =>
    reading.push({ hosts: [host], purpose: 'read', commands: argv.map(shellQuoted).join(' ') }),
  );
  const project = await findOnHosts(nameHosts(options));
  const userStack = stackOfProject(project);
  const jobs = await prepareJobs({ selected, names: selected }, { ...options, userStack }, () => undefined);
  const plan = dryRunOf(
    jobs.map(({ scenario }) => scenario),
    project,
    merged(reading),
  );
  const stdout = options.json ? `${JSON.stringify(plan, null, 2)}\n` : formatDryRun(plan);
  return {
    exitCode: plan.scenarios.some(({ skipped }) => skipped !== null) ? ExitCode.inconclusive : ExitCode.pass,
    stdout,
  };
}
