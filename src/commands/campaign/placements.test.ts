import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listFaults } from '../../scenario/file/steps.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { checkCampaign } from './check-campaign.js';
import { allotVariants } from './placements.js';
import { listLocalJobs, type RoundJob } from './round-job.js';
import { CampaignStore } from './store.js';

const BESIDE = 'layout: { sharedHosts: [[patroni1, dcs1], [patroni2, dcs2], [patroni3, dcs3]] }';

async function listJobs(name: string, stack: string, options: object = {}): Promise<RoundJob[]> {
  const config = [`${writeTree({ 'stack.yaml': stack })}/stack.yaml`];
  const checked = await checkCampaign(name, { out: 'unused', json: false, config, runs: 6, seed: 100, ...options });
  return listLocalJobs({ ...checked, store: new CampaignStore('unused'), argument: name });
}

function formatDcsLeaders(jobs: readonly RoundJob[]): string {
  return jobs.map(({ scenario }) => (scenario.placement?.dcsLeader === 'same-host' ? 'x' : '.')).join('');
}

it('gives each placement its share of any number of rounds, to within two rounds, and begins with the worst', async () => {
  const weights = fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 8 });
  const holds = fc.property(weights, fc.integer({ min: 1, max: 50 }), (all, rounds) => {
    const shares = all.map((weight) => weight / all.reduce((sum, one) => sum + one));
    const allotted = allotVariants(
      shares.map((share) => ({ share })),
      rounds,
    );
    expect(allotted[0]).toBe(0);
    for (const [index, share] of shares.entries())
      expect(Math.abs(allotted.filter((one) => one === index).length - share * rounds)).toBeLessThan(2);
  });
  await fc.assert(holds, { seed: 1 });
});

it.each([{}, { rtoMs: 25_000 }])(
  "kills the whole host always, and etcd's leader in a third, with %j",
  async (limit) => {
    const jobs = await listJobs('leader-kill', BESIDE, limit);
    expect(jobs.map(({ scenario }) => scenario.steps[0])).toMatchObject(jobs.map(() => ({ wholeHost: true })));
    expect(formatDcsLeaders(jobs)).toBe('x...x.');
  },
);

it("repeats a round's moment and placement with the printed command", async () => {
  for (const { reproduce, seed, loopShare, scenario } of (await listJobs('leader-kill', BESIDE)).slice(1)) {
    const [runs, first] =
      /--runs (\d+) --seed (\d+)/
        .exec(reproduce ?? '')
        ?.slice(1)
        .map(Number) ?? [];
    const again = (await listJobs('leader-kill', BESIDE, { runs, seed: first })).at(-1);
    expect(again).toMatchObject({ seed, loopShare, scenario: { placement: scenario.placement } });
  }
});

it('lets each node lead in turn where their hosts differ', async () => {
  const jobs = await listJobs('leader-kill', 'layout: { sharedHosts: [[patroni2, dcs1]] }', { runs: 9 });
  const leaders = jobs.map(({ scenario }) => scenario.stack.firstLeader);
  expect(leaders[0]).toBe('patroni2');
  expect([...Map.groupBy(leaders, String).values()].map(({ length }) => length)).toEqual([3, 3, 3]);
});

it.each([
  ['true', ['commit-standby', 'async-standby', 'commit-standby', 'async-standby']],
  ['quorum', Array(4).fill('commit-standby')],
])('hits either kind of standby with synchronous_mode %s', async (mode, expected) => {
  const jobs = await listJobs('replica-kill', `settings: { synchronousMode: ${mode} }`, { runs: 4 });
  expect(jobs.map(({ scenario }) => listFaults(scenario.steps)[0]?.target)).toEqual(expected);
});

it("puts etcd's leader on the member that Patroni uses in a third of the rounds that kill it", async () => {
  const jobs = await listJobs('etcd-leader-loss', 'nodes: 3');
  expect([jobs[0]?.scenario.placement?.target, formatDcsLeaders(jobs)]).toEqual(['dcs-endpoint', 'x...x.']);
});

it('loses one host in every round of the failure of both leaders', async () => {
  const jobs = await listJobs('leader-and-etcd-leader-kill', BESIDE);
  expect([jobs[0]?.scenario.placement?.target, formatDcsLeaders(jobs)]).toEqual(['leader', 'xxxxxx']);
});

it("leaves the placement of the user's own scenario alone", async () => {
  const own = `name: mine
placement: { target: leader, dcsLeader: same-host }
steps: [{ fault: kill, target: leader, wholeHost: true, hold: until-failover }]
expect: { leader: any, writeOutage: any }`;
  expect(formatDcsLeaders(await listJobs(`${writeTree({ 'mine.yaml': own })}/mine.yaml`, BESIDE))).toBe('xxxxxx');
});

it('refuses a baseline of a release that gave all rounds one placement', async () => {
  const baseline = fileURLToPath(new URL('../../dev/released/1458ad49/baseline.json', import.meta.url));
  const old = { ...(JSON.parse(readFileSync(baseline, 'utf8')) as object), scenario: 'leader-kill' };
  const folder = writeTree({ 'old.json': JSON.stringify(old) });
  await expect(listJobs('leader-kill', BESIDE, { baseline: `${folder}/old.json` })).rejects.toMatchObject({
    code: 'BASELINE_OTHER',
    message: expect.stringContaining('earlier release') as string,
  });
});
