import { join } from 'node:path';
import { formatJson } from '../json-output.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { withPollers } from '../../targets/shared/pollers.js';
import type { AuditRequest } from '../../audit/input/request.js';
import { membersOf, planDrills, type DrillPlan } from '../../audit/game-day/plan.js';
import { settingsOf, findLast } from '../../audit/game-day/record.js';
import { withExecutor } from '../../commands/campaign/executor.js';
import { ChaosError, ExitCode, NotPossibleError, UsageError } from '../../core/errors.js';
import { dryRunOf, findForDryRun, formatDryRun, type DryRun } from '../../targets/shared/dry-run.js';
import { joinGroups, toLines } from '../../verdict/report/document/terminal.js';
import { log } from '../run/run-progress.js';
import type { CommandResult } from '../scenarios/list.js';
import { checkOutputs, endAudit, listenerOf } from './output.js';
import { requestOf, type AuditCommandOptions } from './request.js';
import type { NamedTarget, FoundProject } from '../../targets/shared/target.js';
import { shownPlanOf, planBlocks } from '../../audit/game-day/plan-page.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import { partOf, PLACE } from '../../commands/request/parts.js';
import { interruptible } from '../interrupt.js';
import { requireSameCluster } from '../../targets/shared/identity.js';
import { AuditStore, storedStack } from '../../audit/twin/store.js';
import { ClusterDrills, projectOf } from '../../audit/game-day/drill.js';
import { shownPath } from '../../core/shown-path.js';
import { failureOf } from '../ending.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import type { DrillRecord } from '../../audit/result.js';
import { namesOfPlace } from '../../targets/place.js';
import { terminalWidth, useColor } from '../run/screen.js';
import { stateOf } from '../../targets/shared/state.js';
import { lackingNames } from '../../targets/shared/stakes.js';
import { assumeConsent } from '../../targets/shared/consent.js';
import type { Block } from '../../verdict/report/document/model.js';
import { plural } from '../../core/units.js';
import { buildConsentedCommand } from './consented-command.js';
import { CommandError } from '../../core/command-failure.js';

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
  return hasConsent && !options.dryRun ? runDrills(target, kept, options) : showPlan(target, kept, options);
}

/** Only reads. Its exit code says whether the drills can decide every objective. */
async function showPlan(target: NamedTarget, kept: AuditRequest, options: AuditCommandOptions): Promise<CommandResult> {
  const signal = new AbortController().signal;
  const { project, reading } = options.dryRun
    ? await findForDryRun(target, signal)
    : { project: await target.find(signal), reading: undefined };
  const { plan, whole } = await planOn(project, kept, options.resume);
  const given = project.target.consent ?? [];
  // A dry run with a consent shows what that consent allows.
  const offered = given.length > 0 ? plan : whole;
  const [shown, withConsent] = [shownPlanOf(plan), shownPlanOf(offered, given)];
  const listCommands = ({ planned, finished }: DrillPlan): DryRun | undefined => {
    const scenarios = planned.flatMap(({ drill, scenario }) => (finished.includes(drill.name) ? [] : scenario));
    return reading && dryRunOf(scenarios, project, reading, plan.state);
  };
  const undecided = shown.objectives.filter(({ state }) => state === 'undecided');
  const exitCode = undecided.length > 0 ? ExitCode.inconclusive : ExitCode.pass;
  if (options.json) {
    const more = { command: buildCommand(offered).command, ...(offered !== plan && { withConsent }) };
    return { exitCode, stdout: formatJson({ ...shown, ...more, commands: listCommands(plan) }) };
  }
  const leftOut = plural(withConsent.drills.length - shown.drills.length, 'drill');
  const intro =
    offered === plan
      ? `Nothing was changed. To break ${shown.cluster}:`
      : `Nothing was changed. The cluster's name alone would leave out ${leftOut}. To break ${shown.cluster}, and accept all that needs consent above:`;
  const end = formatBlocks([offerCommand(intro, offered)], process.stdout);
  const commands = listCommands(offered);
  const rest = commands ? formatDryRun(commands, project.target.shown?.user, end) : end;
  return { exitCode, stdout: `${formatBlocks(planBlocks(withConsent), process.stdout)}\n${rest}` };
}

function buildCommand({ found }: DrillPlan): ReturnType<typeof buildConsentedCommand> {
  return buildConsentedCommand(process.argv, assumeConsent(found, []).target.consent ?? []);
}

/** The command that carries a plan out, on one line. */
function offerCommand(intro: string, plan: DrillPlan): Block {
  const { command, variables } = buildCommand(plan);
  const unset = `First set ${variables.join(', ')} to what you gave, which may hold a password.`;
  return [variables.length > 0 && unset, intro, { code: [command] }];
}

async function runDrills(
  target: NamedTarget,
  kept: AuditRequest,
  options: AuditCommandOptions,
): Promise<CommandResult> {
  await checkOutputs(options);
  // Drivers need images of their own.
  const sample = await prepareJob('switchover', { out: options.out, clients: kept.clients, appUrl: kept.appUrl });
  const context = { jobs: [sample], signal: interruptible(log), log };
  return withExecutor({ target, execution: { allowCommands: options.allowCommands } }, context, async (executor) => {
    const { plan, whole, record } = await planOn(await projectOf(executor), kept, options.resume);
    const blocks = planBlocks(shownPlanOf(plan));
    if (plan.planned.length === 0) {
      log(`\n${formatBlocks(planBlocks(shownPlanOf(whole, plan.found.target.consent ?? [])), process.stderr)}`);
      throw new NotPossibleError(`no drill has run on ${record.cluster}: each needs more consent`, {
        code: 'NOT_ALLOWED',
        hint: `To accept all that the plan names:\n${buildCommand(whole).command}`,
      });
    }
    const request = { ...kept, cluster: record.cluster, leader: plan.leader };
    const store = options.resume
      ? AuditStore.open(options.resume, 'drill')
      : await AuditStore.create(options.out, request, 'drill');
    await store.storeTwin(plan.usersStack);
    const last = findLast(store.path, { ...record, startedAt: kept.startedAt });
    const drill = new ClusterDrills(plan, request, store, record, last);
    const report = shownPath(join(store.path, 'report.html'));
    if (whole !== plan) blocks.push(offerCommand('To also accept all that needs consent above:', whole));
    log(`\n${formatBlocks(blocks, process.stderr)}`);
    const failure = await failureOf(drill.runOn(executor, listenerOf({}, report, options.verbose)));
    const resume = resumeCommand('drill', shownPath(store.path), target.options);
    return endAudit(drill, failure, { ...options, report, resume });
  });
}

/**
 * `plan` goes by the consent that was given, and `whole` by all that the drills need. It is the same where none lacks.
 * @throws UsageError `RESUME` if the directory that is resumed belongs to another cluster.
 */
async function planOn(
  found: FoundProject,
  kept: AuditRequest,
  resume: string | undefined,
): Promise<{ plan: DrillPlan; whole: DrillPlan; record: DrillRecord }> {
  if (kept.cluster !== undefined && kept.cluster !== found.scope)
    throw new UsageError(`expected to resume on ${kept.cluster}, got ${found.scope}`, { code: 'RESUME' });
  const project = resume === undefined ? undefined : storedStack(resume)?.project;
  if (resume && project) await requireSameCluster({ directory: resume, project }, found.description);
  if (kept.leader !== undefined) found.description.leader = kept.leader;
  const polled = await withPollers(found);
  // First, since reading pods closes the ways to them.
  const [members, settings, state] = await Promise.all([membersOf(found), settingsOf(found), stateOf(found)]);
  const files = await readFiles(found, kept);
  const place = namesOfPlace(kept).toSorted().join(', ');
  const planAfter = async (earlier: DrillPlan['earlier']): ReturnType<typeof planOn> => {
    const now = { ...members, state, earlier };
    const plan = await planDrills(polled, now, files, kept);
    const lacking = lackingNames(plan.stakes, found.target.consent);
    const whole = lacking.length === 0 ? plan : await planDrills(assumeConsent(polled, lacking), now, files, kept);
    const { cluster, way, leftOut, state: stakes } = shownPlanOf(plan);
    const leader = { before: plan.leader, after: null };
    return { plan, whole, record: { cluster, place, ...settings, way, leader, leftOut, state: stakes } };
  };
  const anew = await planAfter([]);
  if (resume === undefined) return anew;
  return planAfter(
    await new ClusterDrills(anew.whole, kept, AuditStore.open(resume, 'drill'), anew.record).listFinished(),
  );
}

/** The drills need no files. Without them, the rules only say less. */
async function readFiles({ scope }: FoundProject, kept: AuditRequest): Promise<Input | undefined> {
  const place = { ...partOf(PLACE, kept), via: undefined };
  if (namesOfPlace(place).length === 0) return undefined;
  return readInput({ ...place, cluster: scope }).catch((error: unknown) => {
    if (!(error instanceof ChaosError) || error instanceof CommandError) throw error;
    log(`The rules see only the settings in force, since the files were not understood: ${error.message}`);
    return undefined;
  });
}

function formatBlocks(blocks: readonly Block[], stream: NodeJS.WriteStream): string {
  const screen = { width: terminalWidth(stream), color: useColor(stream), unbroken: [] };
  return joinGroups(blocks.map((block) => toLines(block, screen)));
}
