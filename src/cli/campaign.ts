import { ChaosError, ExitCode } from '../core/errors.js';
import { raiseOwnPriority } from '../core/priority.js';
import { shownPath } from '../core/shown-path.js';
import { analyse } from '../campaign/analyse.js';
import { compareWithBaseline } from '../campaign/baseline.js';
import { renderCampaignSummary } from '../campaign/report/terminal.js';
import { runCampaign, type CampaignOutcome } from '../campaign/run-campaign.js';
import type { Campaign, CampaignResult, Comparison } from '../campaign/campaign.js';
import { imageNeeds } from '../topology/resolve-stack.js';
import { saveBaseline } from './campaign-baseline.js';
import { campaignReporter } from './campaign-reporter.js';
import {
  checkCampaign,
  type CampaignCommandOptions,
  type CheckedCampaign,
  type PreparedCampaign,
} from './campaign-prepare.js';
import { spreadCampaign } from './campaign-workers.js';
import { exitCodeOfVerdict } from './exit-code.js';
import { interruptible } from './interrupt.js';
import type { CommandResult } from './list.js';
import { prepareEngine } from './prepare-engine.js';
import { notifyOfChanges } from './run.js';
import { terminalWidth, useColor } from './screen.js';
import { isSpread } from './spread-options.js';

/** A campaign that was carried out, or went as far as it could. */
interface Carried {
  prepared: PreparedCampaign;
  outcome: CampaignOutcome;
}

const notify = (text: string) => void process.stderr.write(`${text}\n`);

/**
 * Repeats a scenario and reports the distribution. All checks come before the first stack.
 * @throws UsageError for a bad scenario, matrix, baseline or directory; EnvironmentError if no round could start.
 */
export async function campaignCommand(
  name: string | undefined,
  options: CampaignCommandOptions,
): Promise<CommandResult> {
  const { prepared, outcome } = await carryOut(name, options);
  if (prepared.saveTo !== null) notify(await saveBaseline(prepared.saveTo, outcome.result));
  const exitCode = exitCodeOfCampaign(outcome);
  if (outcome.failure && exitCode === ExitCode.environment) notify(`error: ${outcome.failure.message}`);
  return { exitCode, stdout: options.json ? jsonOf(outcome.result) : summaryOf(prepared, outcome) };
}

async function carryOut(name: string | undefined, options: CampaignCommandOptions): Promise<Carried> {
  const checked = await checkCampaign(name, options);
  if (checked.isComplete) {
    const prepared = await withStore(checked);
    const { campaign, store } = prepared;
    const result = analyse({ ...campaign, state: 'complete' }, comparisonFor(prepared)(campaign));
    await store.write(result);
    return { prepared, outcome: { result, failure: null } };
  }
  if (!isSpread(options)) return runHere(name, options, checked);
  const prepared = await withStore(checked);
  return { prepared, outcome: await spreadCampaign(prepared, options, comparisonFor(prepared), notify) };
}

/** Runs the rounds in this process: on stacks of our own, or on the user's compose project. */
async function runHere(
  name: string | undefined,
  options: CampaignCommandOptions,
  checked: CheckedCampaign,
): Promise<Carried> {
  const signal = interruptible(notify);
  raiseOwnPriority();
  const { cells, topology } = checked;
  const needs = imageNeeds(cells.map(({ settings }) => ({ topology, settings })));
  const { project, ...ready } = await prepareEngine(options, needs, { log: notify, signal });
  try {
    const known = project ? await checkCampaign(name, { ...options, userStack: project.stack }) : checked;
    notifyOfChanges(known.cells, notify);
    const prepared = await withStore(known);
    const reporter = campaignReporter(prepared.campaign);
    const compare = comparisonFor(prepared);
    try {
      const find = project?.find;
      const outcome = await runCampaign({ ...prepared, ...ready, project: find, signal, compare, reporter });
      return { prepared, outcome };
    } finally {
      reporter.close();
    }
  } finally {
    await project?.close();
  }
}

/** The directory is created last, so that a refused campaign leaves none. */
async function withStore({ openStore, ...checked }: CheckedCampaign): Promise<PreparedCampaign> {
  return { ...checked, store: await openStore() };
}

function comparisonFor({ baseline }: PreparedCampaign): (done: Campaign) => Comparison | null {
  return (done) => baseline && compareWithBaseline(done, baseline.campaign, baseline.file, baseline.max);
}

/** The error that ended the campaign early decides; otherwise its verdict, ranked as for several runs. */
export function exitCodeOfCampaign({
  result,
  failure,
}: {
  result: Pick<CampaignResult, 'verdict'>;
  failure: ChaosError | null;
}): ExitCode {
  return failure ? failure.exitCode : exitCodeOfVerdict(result);
}

function jsonOf(result: CampaignResult): string {
  return `${JSON.stringify(result, null, 2)}\n`;
}

function summaryOf({ store }: PreparedCampaign, { result, failure }: CampaignOutcome): string {
  const directory = shownPath(store.path);
  const width = terminalWidth(process.stdout);
  const summary = renderCampaignSummary(result, { width, color: useColor(process.stdout), directory });
  return `\n${summary}${failure?.hint === undefined ? '' : `\n${failure.hint}\n`}`;
}
