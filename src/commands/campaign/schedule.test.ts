import { expect, it } from 'vitest';
import { inSharingOrder } from '../../run/jobs/order.js';
import type { Campaign } from './campaign.js';
import { checkCampaign } from './check-campaign.js';
import { listLocalJobs, type RoundJob } from './round-job.js';
import { alternateRounds, planRound } from './schedule.js';
import { CampaignStore } from './store.js';
import { cellByHand } from './testing/example.js';

const orderOf = (cells: number, runs: number) =>
  alternateRounds({ cells: Array.from({ length: cells }, () => cellByHand([])), runs, seed: 1 });

/** How many cells each of several hosts measures if they are in step. */
function cellsSeen(cells: number, hosts: number, runs: number): number[] {
  const order = orderOf(cells, runs);
  return Array.from({ length: hosts }, (_, host) => {
    const own = order.filter((_one, index) => index % hosts === host);
    return new Set(own.map(({ cell }) => cell)).size;
  });
}

it('hands out the first round of all cells, then the second', () => {
  expect(orderOf(2, 4).map(({ round }) => round)).toEqual([1, 1, 2, 2, 3, 3, 4, 4]);
});

it.each([2, 3, 4, 5, 6])('lets each of several hosts in step measure each of %i cells', (cells) => {
  for (const hosts of [1, 2, 3, 4, 5, 6, 7, 8])
    expect(cellsSeen(cells, hosts, 120), `${hosts} hosts`).toEqual(Array<number>(hosts).fill(cells));
  // With as many hosts as cells, as soon as possible.
  expect(cellsSeen(cells, cells, cells)).toEqual(Array<number>(cells).fill(cells));
});

it('alternates the settings in this process, on new stacks', async () => {
  const checked = await checkCampaign('leader-kill', { out: 'unused', json: false, runs: 4, matrix: ['ttl=20,30'] });
  const listJobs = (changes: Partial<Campaign>): RoundJob[] => {
    const campaign = { ...checked.campaign, ...changes };
    return inSharingOrder(listLocalJobs({ ...checked, campaign, store: new CampaignStore('unused'), argument: 'x' }));
  };
  const formatOrder = (changes: Partial<Campaign>): string =>
    listJobs(changes)
      .map(({ settings }) => (settings.ttl === 20 ? 'A' : 'B'))
      .join('');
  const orders = new Set(Array.from({ length: 30 }, (_, seed) => formatOrder({ seed })));
  expect([...orders].sort()).toEqual(['ABBAABBA', 'ABBABAAB', 'BAABABBA', 'BAABBAAB']);
  expect(new Set(listJobs({}).map(({ stackGroup }) => stackGroup)).size).toBe(8);
  // A campaign that an earlier release began has no schedule.
  expect(formatOrder({ seed: 1, schedule: undefined })).toBe(formatOrder({ seed: 1 }));
  expect(new Set(listJobs({ schedule: undefined }).map(({ stackGroup }) => stackGroup)).size).toBe(8);
});

it.each([0, 1, 77, 999_999, 2 ** 32 - 3])('spreads any number of rounds evenly over the HA loop: seed %i', (seed) => {
  for (let runs = 2; runs <= 60; runs++) {
    const plans = Array.from({ length: runs }, (_, index) => planRound({ seed, schedule: 'balanced' }, index + 1));
    const shares = plans.map(({ loopShare }) => loopShare).sort((a, b) => a - b);
    const gaps = shares.map((share, index) => (share - (shares.at(index - 1) ?? 0) + 1) % 1);
    expect(Math.max(...gaps) * runs).toBeLessThan(1.9);
    expect(Math.min(...gaps) * runs).toBeGreaterThan(0.44);
  }
});

it('keeps the phases of a campaign that an earlier release began', () => {
  expect(planRound({ seed: 1 }, 2).loopShare).toBe(0.9222303365822881);
});

it.each([
  ['with a limit', { rtoMs: 30_000, runs: 3 }, [true, false, false]],
  ['with a limit and one round, which repeats a seed', { rtoMs: 30_000, runs: 1 }, [false]],
  ['without a limit', { runs: 3 }, [true, false, false]],
])('aims only the first of several rounds at the worst moment: %s', async (_what, options, aimed) => {
  const checked = await checkCampaign('leader-kill', { out: 'unused', json: false, ...options });
  const jobs = listLocalJobs({ ...checked, store: new CampaignStore('unused'), argument: 'x' });
  // A job without a point in the HA loop leaves the moment to the aimer.
  expect(jobs.map(({ loopShare }) => loopShare === undefined)).toEqual(aimed);
});
