import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { Round } from '../campaign/campaign.js';
import { newCampaign } from '../campaign/new-campaign.js';
import { freshSeed } from '../core/random.js';
import { shownPath } from '../core/shown-path.js';
import type { RunResult } from '../judge/run-result.js';
import type { Spread } from '../campaign/queue/collect.js';
import { unpackRun } from '../campaign/queue/run-files.js';
import { formatCount, formatWriteOutages } from '../report/format.js';
import { createRunDirectory, directoryName } from '../run/directory.js';
import { scenarioArgument } from '../scenario/argument.js';
import { imageNeeds } from '../topology/resolve-stack.js';
import { formatLeft, paceOfRounds } from './campaign-reporter.js';
import type { Done, Prepared, RunCommandOptions } from './run.js';
import { withWorkers } from './spread.js';

interface Context {
  signal: AbortSignal;
  notify: (line: string) => void;
  /** Called after each run, in the order in which they end. */
  onRunEnd: (done: Done) => Promise<void>;
}

/**
 * Has scenarios run by workers, for which each is a campaign of one round. The run directories are where `run` creates
 * them.
 * @throws as withWorkers
 */
export async function runByWorkers(
  prepared: readonly Prepared[],
  options: RunCommandOptions,
  { signal, notify, onRunEnd }: Context,
): Promise<void> {
  const paceAfter = paceOfRounds();
  let [ended, spentMs] = [0, 0];
  const take = async (one: Done, round: Round) => {
    ended += 1;
    spentMs += round.durationMs;
    const { scenario, verdict } = one.result;
    const outage = `writes down ${formatWriteOutages(one.result)}`;
    const left = formatLeft((prepared.length - ended) * paceAfter(round));
    notify(`[${ended}/${prepared.length}] ${scenario}: ${verdict}, ${outage}  ${shownPath(one.directory)}  ${left}`);
    await onRunEnd(one);
  };
  const spread = await Promise.all(prepared.map((one) => oneRound(one, options, take)));
  try {
    await withWorkers(options, { needs: imageNeeds(prepared), signal, log: notify }, (collect) => collect(spread));
  } finally {
    const cost = formatCount(Math.ceil(spentMs / 60_000), 'machine minute');
    if (ended > 0) notify(`${formatCount(ended, 'run')} in ${cost}`);
  }
}

async function oneRound(
  { scenario: asked, settings, file }: Prepared,
  { out, seed = freshSeed() }: RunCommandOptions,
  onRunEnd: (done: Done, round: Round) => Promise<void>,
): Promise<Spread> {
  // Its stack comes up within the run, which judges that. So a stack that does not come up fails this run alone.
  const scenario = { ...asked, stack: { ...asked.stack, fresh: true } };
  const cell = { name: '', chosen: {}, settings, scenario };
  const campaign = newCampaign(scenario, [cell], { runs: 1, seed, dimensions: [] });
  const take: Spread['take'] = async ({ round, files }) => {
    const directory = createRunDirectory(out, scenario.name, round.seed, freeSecond(out, scenario.name, round));
    await unpackRun(files, directory.path);
    directory.markLatest();
    campaign.cells[0]?.rounds.push(round);
    const result = JSON.parse(await readFile(join(directory.path, 'run.json'), 'utf8')) as RunResult;
    await onRunEnd({ result, failure: null, directory: directory.path, summary: '' }, round);
  };
  const argument = await scenarioArgument(file, scenario.name);
  return { campaign, scenario: stringify(scenario), argument, take, isResumable: false };
}

/** When a run began, or the next second whose directory is not taken: the same scenario may have begun elsewhere. */
function freeSecond(out: string, scenario: string, { startedAt, seed }: Round): Date {
  let at = new Date(startedAt);
  while (existsSync(join(out, scenario, directoryName(at, seed)))) at = new Date(at.getTime() + 1000);
  return at;
}
