import { join } from 'node:path';
import { readInput, type Input } from '../../commands/audit/input.js';
import { withPollers } from '../../targets/shared/pollers.js';
import type { AuditCommand, AuditRequest } from '../../commands/audit/request.js';
import { membersOf, planDrills, type DrillPlan } from '../../commands/drill/plan.js';
import { settingsOf, findLast } from '../../commands/drill/record.js';
import { withExecutor } from '../../commands/campaign/executor.js';
import { ChaosError, ExitCode, NotPossibleError, UsageError } from '../../core/errors.js';
import { dryRunOf, findForDryRun, formatDryRun } from '../../targets/shared/dry-run.js';
import { joinGroups, toLines } from '../../verdict/report/document/terminal.js';
import { log } from '../run/run-progress.js';
import type { CommandResult } from '../scenarios/list.js';
import { checkOutputs, endAudit, listenerOf } from './output.js';
import { requestOf, type AuditCommandOptions } from './request.js';
import type { NamedTarget, FoundProject } from '../../targets/shared/target.js';
import { shownPlanOf, planBlocks } from '../../commands/drill/plan-page.js';
import { formatFlags, shellQuoted } from '../../core/shell.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import { partOf, PLACE } from '../../commands/request/parts.js';
import { interruptible } from '../interrupt.js';
import { requireSameCluster } from '../../targets/shared/identity.js';
import { AuditStore, storedResult, storedStack } from '../../commands/audit/store.js';
import { ClusterDrills, projectOf } from '../../commands/drill/drill.js';
import { shownPath } from '../../core/shown-path.js';
import { failureOf } from '../ending.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import type { DrillRecord } from '../../commands/audit/result.js';
import { namesOfPlace } from '../../targets/name-target.js';
import { terminalWidth, useColor } from '../run/screen.js';
import { stateOf } from '../../targets/shared/state.js';
import { consentOption, lackingNames } from '../../targets/shared/stakes.js';

/** Breaks the user's own cluster; without consent it prints the plan. @throws UsageError for bad input. */
export async function drillCommand(given: AuditCommandOptions): Promise<CommandResult> {
  const hasConsent = given.allowFaults === true || given.allowFaultsOn !== undefined;
  const options = { ...given, allowFaults: hasConsent };
  const { request, kept } = await requestOf('drill', options);
  const { target } = request;
  if (!target) {
    const hint = 'To try it, `patroni-chaos lab up` starts a cluster. To break only a copy of yours, use `audit`.';
    throw new UsageError('expected --ssh, --kube or --compose, got no cluster', { code: 'NO_HOSTS', hint });
  }
  return hasConsent && !options.dryRun ? runDrills(target, kept, options, 'drill') : showPlan(target, kept, options);
}

/** Only reads. Its exit code says whether the drills can decide every objective. */
async function showPlan(target: NamedTarget, kept: AuditRequest, options: AuditCommandOptions): Promise<CommandResult> {
  const signal = new AbortController().signal;
  const { project, reading } = options.dryRun
    ? await findForDryRun(target, signal)
    : { project: await target.find(signal), reading: undefined };
  const { plan } = await planOn(project, kept, options.resume);
  const shown = shownPlanOf(plan);
  const scenarios = plan.planned.map(({ scenario }) => scenario);
  const commands = reading && dryRunOf(scenarios, project, reading, plan.state);
  const exitCode = shown.objectives.some(({ state }) => state === 'undecided') ? ExitCode.inconclusive : ExitCode.pass;
  if (options.json) return { exitCode, stdout: `${JSON.stringify({ ...shown, commands }, null, 2)}\n` };
  const lacking = lackingNames(plan.stakes, project.target.consent);
  const more =
    lacking.length > 0 ? `To accept what it can do to its state too: ${consentOption(project, lacking)}\n` : '';
  const end = commands
    ? formatDryRun(commands, project.target.shown?.user)
    : `Nothing was changed. To break ${shown.cluster}, add --allow-faults ${shellQuoted(shown.cluster)}\n${more}`;
  return { exitCode, stdout: `${formatPlan(plan, process.stdout)}\n${end}` };
}

/** `command` is the name that it was called by, which its directory and files have. */
export async function runDrills(
  target: NamedTarget,
  kept: AuditRequest,
  options: AuditCommandOptions,
  command: AuditCommand,
): Promise<CommandResult> {
  await checkOutputs(options);
  // Drivers need images of their own.
  const sample = await prepareJob('switchover', { out: options.out, clients: kept.clients });
  const context = { jobs: [sample], signal: interruptible(log), log };
  return withExecutor({ target, execution: { allowCommands: options.allowCommands } }, context, async (executor) => {
    const { plan, record } = await planOn(await projectOf(executor), kept, options.resume);
    if (plan.planned.length === 0) {
      log(`\n${formatPlan(plan, process.stderr)}`);
      throw new NotPossibleError(`no drill has run on ${record.cluster}: each can cost what cannot be brought back`, {
        code: 'NOT_ALLOWED',
        hint: `To accept that: ${consentOption(plan.found, lackingNames(plan.stakes, plan.found.target.consent))}`,
      });
    }
    const request = { ...kept, cluster: record.cluster, leader: plan.leader };
    const store = options.resume
      ? AuditStore.open(options.resume, command)
      : await AuditStore.create(options.out, request, command);
    await store.storeTwin(plan.usersStack);
    const last = findLast(store.path, command, { ...record, startedAt: kept.startedAt });
    const differences = storedResult(store.path, command)?.record?.differences;
    const drill = new ClusterDrills(plan, request, store, { ...record, differences }, last);
    const report = shownPath(join(store.path, 'report.html'));
    if (!options.static) log(`\n${formatPlan(plan, process.stderr)}`);
    const failure = options.static
      ? null
      : await failureOf(drill.runOn(executor, listenerOf({}, report, options.verbose)));
    const resume = resumeCommand(
      command,
      shownPath(store.path),
      command === 'drill' ? target.options : formatFlags({ allowFaults: options.allowFaults }),
    );
    return endAudit(drill, failure, { ...options, report, resume });
  });
}

/** @throws UsageError `RESUME` if the directory that is resumed belongs to another cluster. */
async function planOn(
  found: FoundProject,
  kept: AuditRequest,
  resume?: string,
): Promise<{ plan: DrillPlan; record: DrillRecord }> {
  if (kept.cluster !== undefined && kept.cluster !== found.scope)
    throw new UsageError(`expected to resume on ${kept.cluster}, got ${found.scope}`, { code: 'RESUME' });
  const project = resume === undefined ? undefined : storedStack(resume)?.project;
  if (resume && project) await requireSameCluster({ directory: resume, project }, found.description);
  if (kept.leader !== undefined) found.description.leader = kept.leader;
  const polled = await withPollers(found);
  // First, since reading pods closes the ways to them.
  const [members, settings, state] = await Promise.all([membersOf(found), settingsOf(found), stateOf(found)]);
  const plan = await planDrills(polled, { ...members, state }, await readFiles(found, kept), kept);
  const { cluster, way, leftOut, state: stakes } = shownPlanOf(plan);
  const place = namesOfPlace(kept).toSorted().join(', ');
  return {
    plan,
    record: { cluster, place, ...settings, way, leader: { before: plan.leader, after: null }, leftOut, state: stakes },
  };
}

/** The drills need no files. Without them, the rules only say less. */
async function readFiles({ scope }: FoundProject, kept: AuditRequest): Promise<Input | undefined> {
  const place = { ...partOf(PLACE, kept), via: undefined };
  if (namesOfPlace(place).length === 0) return undefined;
  return readInput({ ...place, cluster: scope }).catch((error: unknown) => {
    if (!(error instanceof ChaosError)) throw error;
    log(`The rules see only the settings in force, since the files were not understood: ${error.message}`);
    return undefined;
  });
}

function formatPlan(plan: DrillPlan, stream: NodeJS.WriteStream): string {
  const screen = { width: terminalWidth(stream), color: useColor(stream) };
  return joinGroups(planBlocks(shownPlanOf(plan)).map((block) => toLines(block, screen)));
}
