import { readFile } from 'node:fs/promises';
import { stringify } from 'yaml';
import { upgradeResult, type StoredResult } from '../../../verdict/report/upgrade-result.js';
import { plural } from '../../../core/units.js';
import { createRunDirectory } from '../../../run/output/directory.js';
import type { Executor, Job, JobListener } from '../../../run/jobs/job.js';
import type { LocalOptions } from '../../../run/jobs/local.js';
import { inSharingOrder } from '../../../run/jobs/order.js';
import { newCampaign } from '../new-campaign.js';
import type { Spread } from './collect.js';
import { unpackRun } from './run-files.js';
import { withWorkers, type SpreadContext } from './spread.js';
import type { SpreadOptions } from '../../request/parts.js';

/** Calls `use` with an executor whose jobs workers run. Their run directories come here. @throws as withWorkers */
export function withQueueExecutor<T>(
  { reuseStacks = false, ...options }: SpreadOptions & Pick<LocalOptions, 'reuseStacks'>,
  context: SpreadContext,
  use: (executor: Executor) => Promise<T>,
): Promise<T> {
  let [runs, spentMs] = [0, 0];
  return withWorkers(options, context, async (collect, runFewer) => {
    const result = await use({
      runFewer,
      runAll: async (jobs, { onEnd }) => {
        const spread = (reuseStacks ? inSharingOrder(jobs) : jobs).map((job) => queued(job, reuseStacks, onEnd));
        await collect(spread);
        runs += jobs.length;
        spentMs += spread.reduce((sum, { campaign }) => sum + (campaign.cells[0]?.rounds[0]?.durationMs ?? 0), 0);
      },
    });
    if (runs > 0 && (options.queue !== undefined || options.swarm))
      context.log(`${plural(runs, 'run')} in ${plural(Math.ceil(spentMs / 60_000), 'machine minute')}`);
    return result;
  });
}

/** The tables of the queue hold a job as a campaign of one round. */
function queued<J extends Job>(job: J, reuseStacks: boolean, onEnd: JobListener<J>['onEnd']): Spread {
  const { settings, seed, loopShare, reproduce, out } = job;
  const { name, stack } = job.scenario;
  const scenario = { ...job.scenario, stack: { ...stack, fresh: stack.fresh || !reuseStacks } };
  const cell = { name: '', chosen: {}, settings, scenario };
  const campaign = newCampaign(scenario, [cell], { runs: 1, seed, dimensions: [] });
  const take: Spread['take'] = async ({ round, files }) => {
    const directory = job.createDirectory?.(false) ?? createRunDirectory(out, name, seed, new Date(round.startedAt));
    await unpackRun(files, directory.path);
    campaign.cells[0]?.rounds.push(round);
    const result = upgradeResult(JSON.parse(await readFile(directory.file('run.json'), 'utf8')) as StoredResult);
    await onEnd(job, { result, failure: null, directory: directory.path, repeatedAfter: round.repeatedAfter });
  };
  const stored = { campaign, scenario: stringify(scenario), argument: name, job: { loopShare, reproduce } };
  return { ...stored, take, isResumable: false };
}
