import { describe, expect, it } from 'vitest';
import type { Campaign, Round } from '../campaign.js';
import { collectRounds, type CollectedQueue, type Spread } from './collect.js';
import type { Delivery, StoredCampaign } from './tables.js';

/** A queue whose workers deliver one round each time it is asked. */
class FakeQueue implements CollectedQueue {
  private readonly waiting: Delivery[] = [];
  private readonly delivered: Delivery[] = [];
  readonly left = new Set<string>();
  /** Looks that get no answer, from the second one on. */
  awayFor = 0;
  reason: string | null = null;
  /** Why a round was given back. */
  givenBack: string | null = null;

  readonly tables: CollectedQueue['tables'] = {
    addCampaign: (id) => Promise.resolve(void this.left.add(id)),
    campaign: (id) => Promise.resolve(this.left.has(id) ? ({} as StoredCampaign) : null),
    rounds: (ids, known) => {
      if (this.waiting.length > 0 && this.awayFor-- > 0) return Promise.reject(new Error('connect ECONNREFUSED'));
      const next = this.waiting.shift();
      if (next) this.delivered.push(next);
      const isNew = ({ campaign, cell, round }: Delivery) => !known.includes(`${campaign}/${cell}/${round.round}`);
      return Promise.resolve(this.delivered.filter((one) => ids.includes(one.campaign) && isNew(one)));
    },
    removeCampaigns: (ids) => {
      for (const id of ids) this.left.delete(id);
      return Promise.resolve();
    },
  };

  add(campaign: string, { runs }: Campaign): Promise<void> {
    for (let round = 1; round <= runs; round += 1) {
      const files = Buffer.alloc(0);
      this.waiting.push({ campaign, cell: 0, round: { round } as Round, worker: 'a', files });
    }
    return Promise.resolve();
  }
  takeFromTheDead = () => Promise.resolve();
  isWorkedOn = () => Promise.resolve(false);
  errorOf = (_ids: readonly string[], state: string) =>
    Promise.resolve(state === 'failed' ? this.reason : this.givenBack);
  withdraw = () => Promise.resolve(void (this.waiting.length = 0));
}

function spreadOf(scenario: string, runs: number): Spread & { campaign: Campaign } {
  const campaign = {
    scenario,
    seed: 1,
    startedAt: 'now',
    runs,
    cells: [{ name: '', rounds: [] }],
  } as unknown as Campaign;
  const take = ({ round }: Delivery) => Promise.resolve(void campaign.cells[0]?.rounds.push(round));
  return { campaign, scenario: '', argument: '', take, isResumable: true };
}

describe('collectRounds', () => {
  const said: string[] = [];
  const options = (queue: FakeQueue) => {
    said.length = 0;
    const notify = (line: string) => void said.push(line);
    const { signal } = new AbortController();
    const own = { coordinator: 'this', keepAll: false, lookMs: 1 };
    return { ...own, queue, signal, notify, checkWorkers: () => undefined };
  };
  const roundsOf = ({ campaign }: Spread) => campaign.cells[0]?.rounds.map(({ round }) => round);

  it('gives each result to its own campaign, and leaves nothing behind', async () => {
    const [queue, a, b] = [new FakeQueue(), spreadOf('a', 2), spreadOf('b', 1)];
    await collectRounds([a, b], options(queue));
    expect([roundsOf(a), roundsOf(b)]).toEqual([[1, 2], [1]]);
    expect(queue.left).toEqual(new Set());
  });

  it('ends early without the results of runs; those of a campaign stay, since it can be resumed', async () => {
    const runs = [spreadOf('b', 1), spreadOf('b', 1)].map((one) => ({ ...one, isResumable: false }));
    const queue = new FakeQueue();
    queue.reason = 'no image';
    await expect(collectRounds([spreadOf('a', 1), ...runs], options(queue))).rejects.toThrow('no image');
    expect(runs.map(roundsOf)).toEqual([[1], [1]]);
    expect(queue.left).toEqual(new Set(['a-1-now']));
  });

  it('waits for a queue that is away, and says so once', async () => {
    const [queue, a] = [new FakeQueue(), spreadOf('a', 2)];
    queue.awayFor = 20;
    await collectRounds([a], options(queue));
    expect(roundsOf(a)).toEqual([1, 2]);
    expect(said).toEqual(['the queue does not answer: connect ECONNREFUSED. The workers go on meanwhile.']);
  });

  it('offers its rounds again where another command removed them while the queue was away', async () => {
    const [queue, a] = [new FakeQueue(), spreadOf('a', 2)];
    queue.awayFor = 1;
    // Called after the look that got no answer.
    const checkWorkers = async () => {
      await queue.withdraw();
      await queue.tables.removeCampaigns([...queue.left]);
    };
    await collectRounds([{ ...a, isResumable: false }], { ...options(queue), checkWorkers });
    expect(roundsOf(a)).toEqual([1, 2]);
  });

  it('says why a round was given back, without the log lines', async () => {
    const queue = new FakeQueue();
    queue.givenBack = 'no leader\nits last log lines';
    await collectRounds([spreadOf('a', 2)], options(queue));
    expect(said).toEqual(['a round is to be run again: no leader']);
  });

  it('says once that no worker takes the rounds', async () => {
    const queue = new FakeQueue();
    queue.awayFor = 20;
    await collectRounds([spreadOf('a', 2), spreadOf('b', 2)], { ...options(queue), aloneMs: 0 });
    expect(said.filter((line) => line.startsWith('No worker takes the rounds.'))).toHaveLength(1);
  });

  it('ends where a result cannot be stored here, and does not take that for a silent queue', async () => {
    const spread = { ...spreadOf('a', 1), take: () => Promise.reject(new Error('ENOSPC')) };
    await expect(collectRounds([spread], options(new FakeQueue()))).rejects.toThrow('ENOSPC');
    expect(said).toEqual([]);
  });

  it('ends with the reason where no worker can run a round', async () => {
    const [queue, a] = [new FakeQueue(), spreadOf('a', 2)];
    queue.reason = 'no image';
    await expect(collectRounds([a], options(queue))).rejects.toThrow('a round failed on every attempt: no image');
  });
});
