import { formatJson } from '../json-output.js';
import { ExitCode } from '../../core/errors.js';
import type { StackOptions } from '../../commands/request/parts.js';
import { log } from './run-progress.js';
import { type NamedTarget, stackOfProject } from '../../targets/shared/target.js';
import { prepareJobs } from '../../run/jobs/prepare.js';
import type { CommandResult } from '../scenarios/list.js';
import { findForDryRun, dryRunOf, formatDryRun } from '../../targets/shared/dry-run.js';
import { refuseState } from '../../cluster/state/registry.js';
import { stateOf } from '../../targets/shared/state.js';
import { resolveChoices } from '../../commands/request/choices.js';

/** Prints what these scenarios would run on each host. Itself it runs only the commands that read. */
export async function dryRunCommand(
  selected: readonly string[],
  target: NamedTarget,
  stack: StackOptions,
  json: boolean,
): Promise<CommandResult> {
  const { project, reading } = await findForDryRun(target, new AbortController().signal);
  for (const line of project.routeNotes ?? []) log(line);
  const state = await stateOf(project);
  refuseState(state, project.scope);
  const userStack = stackOfProject(project, state);
  const jobs = await prepareJobs(
    { selected, names: selected },
    { ...(await resolveChoices(stack)), userStack, out: '' },
    () => undefined,
  );
  const scenarios = jobs.map(({ scenario }) => scenario);
  const plan = dryRunOf(scenarios, project, reading, state);
  return {
    exitCode: plan.scenarios.some(({ skipped }) => skipped !== null) ? ExitCode.inconclusive : ExitCode.pass,
    stdout: json ? formatJson(plan) : formatDryRun(plan, project.target.shown?.user),
  };
}
