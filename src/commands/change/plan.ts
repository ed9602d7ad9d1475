import { statSync } from 'node:fs';
import { join } from 'node:path';
import { listBinaries } from '../../infra/images/binaries.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import type { FileJob, JobChoices } from '../../run/jobs/prepare.js';
import { formatRetry, listChoices } from '../../run/output/reproduce.js';
import { hasService } from '../../scenario/clients/service/options.js';
import { scenarioArgument } from '../../scenario/file/argument.js';
import { findForegone } from '../../verdict/report/result/before-run.js';
import type { StackOptions } from '../request/parts.js';
import type { Base } from './base.js';
import { describeTwin, findChangeDelta, NO_DELTA, type ChangeDelta, type RecordedSide } from './delta.js';
import { findEdits } from './edits.js';
import { describeUnversioned, type ChangeFacts } from './result.js';
import { prepareBase, type Side } from './side.js';

/** One failure on both sides. */
export interface Pair {
  now: FileJob;
  /** Or else why the base cannot run it. */
  before: FileJob | string | undefined;
}

/** Both sides of a change, prepared and compared. */
export interface ChangePlan {
  base: Base;
  facts: ChangeFacts;
  pairs: readonly Pair[];
  /** The runs would be those of the base, and nothing is known to keep them from passing. */
  isUntouched: boolean;
  /** The base has the same scenarios, so a failure that it shows is not the change's. */
  canInherit: boolean;
}

export interface PlanOptions {
  /** Those with which the change was prepared. */
  stack: StackOptions;
  /** The files and folders that the command writes. */
  outputs: readonly string[];
  /** `--max-regression`, as it was typed. */
  maxRegression?: string | undefined;
}

/** Prepares the base as the change was prepared, and compares the two. It needs no engine. */
export async function planChange(base: Base, now: Side, options: PlanOptions): Promise<ChangePlan> {
  const { jobs } = now;
  const alone = jobs.map((job) => ({ now: job, before: undefined }));
  const before = await prepareBase(base, now, options.stack);
  if (typeof before === 'string') {
    const facts = { ...(await describeQuestion(base, jobs, NO_DELTA, options)), unversioned: [], whyNoBase: before };
    return { base, facts, pairs: alone, isUntouched: false, canInherit: false };
  }
  const pairs = jobs.map((job, index) => ({ now: job, before: before.jobs[index] }));
  const edits = await findEdits(base, [before, now], options.outputs);
  const first = pairs.find((pair) => typeof pair.before === 'object');
  const delta =
    typeof first?.before === 'object'
      ? findChangeDelta(
          base,
          [await record(before.choices, first.before), await record(now.choices, first.now)],
          edits.edited,
        )
      : NO_DELTA;
  const unversioned = edits.unversioned.map((path) => shownPath(path));
  const whyNoBase = edits.isBaseUnknown ? describeUnversioned(unversioned, base.name) : undefined;
  const differences = [unversioned, edits.edited, delta.changed, delta.newRisks, delta.removedRisks].flat();
  return {
    base,
    facts: { ...(await describeQuestion(base, jobs, delta, options)), unversioned, whyNoBase },
    pairs: edits.isBaseUnknown ? alone : pairs,
    isUntouched: differences.length === 0 && pairs.every((pair) => canSkip(pair, base)),
    canInherit: !edits.hasOtherScenario,
  };
}

async function record({ recordConfiguration }: JobChoices, { scenario }: FileJob): Promise<RecordedSide> {
  return { configuration: await recordConfiguration?.(scenario), stack: scenario.stack };
}

function canSkip({ now, before }: Pair, { places }: Base): boolean {
  const { scenario } = now;
  const { clients, stack } = scenario;
  // No reader knows which files these consist of.
  const hasOwnProgram = hasService(clients) || stack.patroniSource !== undefined || listBinaries(stack).length > 0;
  if (typeof before !== 'object' || hasOwnProgram || findForegone(scenario)) return false;
  const moved = places.reduce((text, place) => text.replaceAll(place.before, () => place.now), describeJob(before));
  return describeJob(now) === moved;
}

/** All of a prepared run but the places of its lines. What the rules say is compared by their findings. */
function describeJob({ scenario, settings }: FileJob): string {
  const { stack, filesSay: _filesSay, userOptions: _userOptions, ...others } = scenario;
  return describeTwin(stack) + JSON.stringify([others, settings]);
}

async function describeQuestion(
  { name: against, mergeBase }: Base,
  jobs: readonly FileJob[],
  delta: ChangeDelta,
  { stack: { config = [], routes }, maxRegression }: PlanOptions,
): Promise<Omit<ChangeFacts, 'unversioned'>> {
  const words = ['--against', against, ...(maxRegression === undefined ? [] : ['--max-regression', maxRegression])];
  const [first] = jobs;
  if (!first) throw new RangeError('a change has at least one scenario');
  const choices = { ...listChoices(first.scenario), chosenRoutes: routes };
  const formatCommand = (which: string): string =>
    `${formatRetry(which, choices, [])} ${words.map(shellQuoted).join(' ')}`;
  const named = await Promise.all(jobs.map(({ file, scenario }) => scenarioArgument(file, scenario.name)));
  const showing = [...delta.newRisks, ...delta.removedRisks].flatMap(({ scenario }) => scenario ?? []);
  return {
    against,
    mergeBase,
    config,
    scenarios: jobs.map(({ scenario }) => scenario.name),
    command: formatCommand(named.join(' ')),
    commands: Object.fromEntries(showing.map((name) => [name, formatCommand(name)])),
    answersFile: join(config.find((path) => statSync(path).isDirectory()) ?? '.', ANSWERS_FILE),
    ...delta,
  };
}
