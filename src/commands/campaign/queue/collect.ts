import { randomUUID } from 'node:crypto';
import { missingRounds } from '../schedule.js';
import type { Campaign } from '../campaign.js';
import { asChaosError, ChaosError, EnvironmentError, firstLine, messageOf } from '../../../core/errors.js';
import { sleep } from '../../../core/wait.js';
import { idOfRun } from './coordinators.js';
import type { RoundQueue } from './round-queue.js';
import type { CampaignTables, Delivery, StoredCampaign } from './tables.js';
import { applySources } from '../originals.js';

/** A campaign whose missing rounds workers are to run. */
export interface Spread extends Omit<StoredCampaign, 'keepAll'> {
  /** The cells' sources with their secrets, which `campaign` lacks and workers need. */
  sources?: (string | null)[];
  /** Puts a result where it belongs, and adds the round to `campaign`. */
  take: (delivery: Delivery) => Promise<void>;
  /** Stores what `take` has added. Called after each look at the queue, and before the results are removed there. */
  save?: (isLast: boolean) => Promise<void>;
  /** Its results stay at the queue after an interruption, for the command that resumes it. */
  isResumable: boolean;
}

/** What collecting needs of the queue. */
export type CollectedQueue = Pick<RoundQueue, 'add' | 'takeFromTheDead' | 'isWorkedOn' | 'errorOf' | 'withdraw'> & {
  readonly tables: Pick<CampaignTables, 'addCampaign' | 'campaign' | 'rounds' | 'removeCampaigns'>;
};

export interface CollectOptions {
  queue: CollectedQueue;
  /** The name of this process at the queue. */
  coordinator: string;
  /** Workers send the whole run directory of every round, and not only of those that are red or odd. */
  keepAll: boolean;
  signal: AbortSignal;
  notify: (line: string) => void;
  /** Called between two looks. @throws the reason why no worker is left. */
  checkWorkers: () => Promise<void> | void;
  /** Between two looks, in ms. */
  lookMs?: number;
  /** After this time without a worker, in ms, `notify` hears of it. */
  aloneMs?: number;
}

const LOOK_MS = 1000;
const ALONE_MS = 60_000;

/**
 * Has the missing rounds of campaigns run by the workers at a queue, and takes their results. A campaign that is taken
 * up again gets what workers have delivered in the meantime.
 * @throws EnvironmentError `GIVEN_UP` for a round that no worker could run, and the errors of `take`.
 */
export async function collectRounds(spread: readonly Spread[], options: CollectOptions): Promise<void> {
  const { queue, coordinator } = options;
  const idOf = ({ campaign, isResumable }: Spread) =>
    isResumable ? idOfCampaign(campaign) : idOfRun(coordinator, randomUUID());
  const byId = new Map(spread.map((one) => [idOf(one), one]));
  const ids = [...byId.keys()];
  let isOver = false;
  try {
    await offerRounds(byId, options);
    await takeUntilComplete(byId, options);
    for (const { save } of spread) await save?.(true);
    isOver = true;
  } finally {
    // What may remain there is no reason to fail.
    await queue.withdraw(ids).catch(() => undefined);
    const done = ids.filter((id) => isOver || byId.get(id)?.isResumable === false);
    if (done.length > 0) await queue.tables.removeCampaigns(done).catch(() => undefined);
  }
}

/** Adds the campaigns and their missing rounds. Of what is there, rounds that workers hold stay, and results count. */
async function offerRounds(byId: ReadonlyMap<string, Spread>, options: CollectOptions): Promise<void> {
  const { queue, keepAll } = options;
  for (const [id, one] of byId)
    await queue.tables.addCampaign(id, { ...one, campaign: applySources(one.campaign, one.sources), keepAll });
  // Also what a killed coordinator left: a round that ended with an error is to be run again.
  await queue.withdraw([...byId.keys()]);
  await takeAll(byId, options);
  for (const [id, { campaign }] of byId) await queue.add(id, campaign);
}

async function takeUntilComplete(byId: ReadonlyMap<string, Spread>, options: CollectOptions): Promise<void> {
  const { signal, queue, notify, checkWorkers, lookMs = LOOK_MS, aloneMs = ALONE_MS } = options;
  const ids = [...byId.keys()];
  const [first = ''] = ids;
  const said = new Set<string>();
  let [isAway, offersDue] = [false, 0];
  let [workedOnAt, isAlone] = [performance.now(), false];
  while ([...byId.values()].some(({ campaign }) => !isComplete(campaign))) {
    signal.throwIfAborted();
    let givenUp: string | null = null;
    try {
      // After a break of the network, another command may have taken this one for dead and removed all its campaigns.
      // They are offered twice: a worker that has just missed its campaign marks its round as done, without a result.
      if ((await queue.tables.campaign(first)) === null) offersDue = 2;
      if (offersDue > 0) {
        await offerRounds(byId, options);
        offersDue -= 1;
      }
      await takeAll(byId, options);
      await queue.takeFromTheDead();
      givenUp = await queue.errorOf(ids, 'failed');
      // Said early: where each round fails, workers end before one has failed for all of them.
      const reason = firstLine((await queue.errorOf(ids, 'retry')) ?? '');
      if (reason !== '' && !said.has(reason)) notify(`a round is to be run again: ${reason}`);
      said.add(reason);
      if (await queue.isWorkedOn()) [workedOnAt, isAlone] = [performance.now(), false];
      else if (!isAlone && performance.now() - workedOnAt > aloneMs) {
        isAlone = true;
        notify('No worker takes the rounds. Start some, of the same build: patroni-chaos worker --queue URL');
      }
      isAway = false;
    } catch (error) {
      if (error instanceof ChaosError) throw error;
      if (!isAway) notify(`the queue does not answer: ${messageOf(error)}. The workers go on meanwhile.`);
      isAway = true;
    }
    if (givenUp !== null) {
      throw new EnvironmentError(`a round failed on every attempt: ${givenUp}`, {
        code: 'GIVEN_UP',
        hint: 'See what the workers print. Continue a campaign with --resume.',
      });
    }
    await checkWorkers();
    await sleep(lookMs, signal);
  }
}

/** Takes the results that are there. */
async function takeAll(byId: ReadonlyMap<string, Spread>, { queue }: CollectOptions): Promise<void> {
  for (;;) {
    const deliveries = await queue.tables.rounds([...byId.keys()], knownRounds(byId));
    for (const delivery of deliveries) await byId.get(delivery.campaign)?.take(delivery).catch(failHere);
    for (const { save } of byId.values()) await save?.(false).catch(failHere);
    if (deliveries.length === 0) return;
  }
}

/** An error while a result is stored is one of this machine, and not of the queue. */
function failHere(error: unknown): never {
  throw asChaosError(error);
}

function knownRounds(byId: ReadonlyMap<string, Spread>): string[] {
  return [...byId].flatMap(([id, { campaign }]) =>
    campaign.cells.flatMap(({ rounds }, cell) => rounds.map(({ round }) => `${id}/${cell}/${round}`)),
  );
}

function isComplete({ cells, runs }: Campaign): boolean {
  return cells.every(({ rounds }) => missingRounds(rounds, runs).length === 0);
}

/** The same when the campaign is taken up again. */
export function idOfCampaign({ scenario, seed, startedAt }: Campaign): string {
  return `${scenario}-${seed}-${startedAt}`;
}
