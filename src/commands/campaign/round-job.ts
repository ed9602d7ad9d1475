import { readFile } from 'node:fs/promises';
import { shellQuoted } from '../../core/shell.js';
import type { Job } from '../../run/jobs/job.js';
import type { LocalOutcome } from '../../run/jobs/local.js';
import { formatSharedChoices } from './report/command.js';
import { settingLabel, type PlannedCell } from './matrix.js';
import { loopOffsetOf, roundOf, sinceLastCycle } from './round.js';
import { alternateRounds, planRound, type RoundPlan } from './schedule.js';
import { findSettledLoad } from './settled-load.js';
import type { Repeat } from './repeats.js';
import type { CampaignStore } from './store.js';
import type { Campaign, Round } from './campaign.js';
import { allotVariants, listVariants } from './placements.js';

/** What all rounds of a campaign share. */
export interface RoundContext {
  campaign: Campaign;
  /** The cells of `campaign`, in the same order. */
  cells: readonly PlannedCell[];
  store: CampaignStore;
  /** The scenario as it is given on the command line. */
  argument: string;
}

export interface RoundJob extends Job {
  plan: RoundPlan;
  cell: { index: number; name: string };
  repeat?: Repeat;
}

/** The job of a round (from 1) in the cell with that index. */
export function roundJob(
  context: RoundContext,
  index: number,
  round: number,
  plan = planRound(context.campaign, round),
): RoundJob {
  const { campaign, cells, store, argument } = context;
  const cell = cells[index];
  if (!cell) throw new Error(`the campaign has no cell ${index}`);
  const { name, chosen, settings, topology } = cell;
  const values = Object.entries(chosen).map(([setting, value]) => shellQuoted(`${settingLabel(setting)}=${value}`));
  const matrix = name === '' ? '' : ` --matrix ${values.join(' ')}`;
  const variants = listVariants(cell);
  const allotted = allotVariants(variants, round);
  const variant = allotted.at(-1) ?? 0;
  const { scenario } = variants[variant] ?? cell;
  // A single round takes its moment from its seed, so that it can repeat a round of another campaign.
  const isAimed = scenario.isWorstCase === true && round === 1 && campaign.runs > 1;
  // The shortest campaign that ends with this seed and this placement.
  const earlier = allotted.indexOf(variant);
  const again = `--runs ${isAimed ? 2 : earlier + 1} --seed ${plan.seed - earlier}`;
  return {
    plan: isAimed ? { ...plan, loopShare: 0 } : plan,
    cell: { index, name },
    scenario,
    topology,
    settings,
    // A group of its own keeps the round's place in the order, and gives it a stack that starts with its settings.
    ...(cells.length > 1 && { stackGroup: `${name} round ${round}` }),
    seed: plan.seed,
    loopShare: isAimed ? undefined : plan.loopShare,
    isRepeatedByCaller: true,
    findSettledLoad: () => findSettledLoad(campaign),
    reproduce: `patroni-chaos campaign ${argument}${formatSharedChoices(campaign)} ${again}${matrix}`,
    out: store.path,
    createDirectory: (isRepeat) => store.roundDirectory(index + 1, name, round, isRepeat ? 'inconclusive' : undefined),
  };
}

/** The job that runs a round again. */
export function repeatJob(context: RoundContext, repeat: Repeat): RoundJob {
  const { round, seed, loopShare } = repeat.round;
  const job = roundJob(context, repeat.cell, round, { round, seed, loopShare });
  return { ...job, repeat, createDirectory: () => context.store.repeatDirectory(repeat.round) };
}

/** The jobs of the missing rounds, for this process. */
export function listLocalJobs(context: RoundContext): RoundJob[] {
  return alternateRounds(context.campaign).map(({ cell, round }) => roundJob(context, cell, round));
}

/** What a campaign keeps of the outcome of a job. */
export async function roundFrom({ plan }: RoundJob, outcome: LocalOutcome, store: CampaignStore): Promise<Round> {
  const { result, events, stack, directory, repeatedAfter, failure } = outcome;
  const round = roundOf(
    plan,
    result,
    {
      stack: Math.max(1, stack),
      directory: store.inside(directory),
      loopOffsetMs: loopOffsetOf(events),
      sinceLoopMs: await sinceLoop(outcome),
    },
    failure,
  );
  const { ttlMs, loopWaitMs, retryTimeoutMs } = events.find((event) => event.kind === 'config')?.patroni ?? {};
  if (ttlMs && loopWaitMs && retryTimeoutMs) round.timers = { ttlMs, loopWaitMs, retryTimeoutMs };
  return repeatedAfter === undefined ? round : { ...round, repeatedAfter };
}

async function sinceLoop({ result, directory }: LocalOutcome): Promise<number | null> {
  const { T0 } = result.timings.milestones;
  if (!T0 || result.leader.before === null) return null;
  const log = await readFile(`${directory}/logs/${result.leader.before}.log`, 'utf8').catch(() => '');
  return sinceLastCycle(log, Date.parse(result.startedAt) + T0.atMs);
}
