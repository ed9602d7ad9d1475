import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { mergeCampaigns } from './merge.js';
import { CampaignStore } from './store.js';
import { campaignByHand, cellByHand, roundByHand } from './testing/example.js';
import type { Campaign } from './campaign.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'merge-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
});

/** Stores a campaign of one machine with rounds of these seeds. */
function stored(host: string, seeds: readonly number[], changes: Partial<Campaign> = {}): string {
  const rounds = seeds.map((seed, index) => ({ ...roundByHand(index + 1, 22_000 + seed), seed }));
  const store = new CampaignStore(join(folder, host));
  for (const { directory, seed } of rounds) {
    mkdirSync(store.file(directory), { recursive: true });
    writeFileSync(join(store.file(directory), 'report.html'), `${host} ${seed}`);
  }
  mkdirSync(store.path, { recursive: true });
  writeFileSync(store.file('scenario.yaml'), 'name: leader-kill\n');
  const campaign = { ...campaignByHand([cellByHand(rounds)], { runs: seeds.length }), host, ...changes };
  writeFileSync(store.file('campaign.json'), JSON.stringify(campaign));
  return store.path;
}

it('joins the rounds of several machines by their seeds, with their reports', async () => {
  const parts = [stored('a', [1, 2, 3]), stored('b', [3, 101, 102])];
  const { campaign, store, doubled } = await mergeCampaigns(parts, join(folder, 'out'));
  const rounds = campaign.cells[0]?.rounds ?? [];
  expect(rounds.map(({ round, seed, host }) => [round, seed, host])).toEqual([
    [1, 1, 'a'],
    [2, 2, 'a'],
    [3, 3, 'a'],
    [4, 101, 'b'],
    [5, 102, 'b'],
  ]);
  expect([doubled, campaign.runs]).toEqual([1, 5]);
  expect(rounds.map(({ directory }) => readFileSync(join(store.file(directory), 'report.html'), 'utf8'))).toEqual([
    'a 1',
    'a 2',
    'a 3',
    'b 101',
    'b 102',
  ]);
  // The next round has a seed that none of them had.
  expect(campaign.seed + campaign.runs).toBe(103);
});

it('names the folder of a round that was not copied with its campaign', async () => {
  const parts = [stored('a', [1]), stored('b', [2])];
  rmSync(join(folder, 'b', 'rounds'), { recursive: true });
  const missing = `${join(folder, 'b', 'rounds', '01')} is missing`;
  await expect(mergeCampaigns(parts, join(folder, 'out'))).rejects.toThrow(missing);
});

it('takes the repetition of a round that ended with an error', async () => {
  const broken = [{ ...roundByHand(1, 0), seed: 7, verdict: 'error' as const }];
  const failed = stored('a', [7], { cells: [cellByHand(broken)] });
  const { campaign } = await mergeCampaigns([failed, stored('b', [7])], join(folder, 'out'));
  expect(campaign.cells[0]?.rounds).toMatchObject([{ seed: 7, host: 'b', verdict: 'pass' }]);
});

it('takes the repetition of a round on a busy machine, unless that round failed', async () => {
  const busy = { isMachineBusy: true, leftOut: 'busy' };
  const rounds = [roundByHand(1, 0, { ...busy, seed: 7 }), roundByHand(2, 0, { ...busy, seed: 8, verdict: 'fail' })];
  const parts = [stored('a', [7, 8], { cells: [cellByHand(rounds)] }), stored('b', [7, 8])];
  const { campaign } = await mergeCampaigns(parts, join(folder, 'out'));
  expect(campaign).toMatchObject({
    schedule: 'balanced',
    cells: [{ rounds: [{ host: 'b' }, { host: 'a', ...busy }] }],
  });
});

it('is not balanced if a part was not', async () => {
  const { campaign } = await mergeCampaigns([stored('a', [1]), stored('b', [2], { schedule: undefined })], folder);
  expect(campaign.schedule).toBeUndefined();
});

it('refuses campaigns that measured something else, and a single one', async () => {
  await expect(mergeCampaigns([stored('e', []), stored('f', [])], folder)).rejects.toThrow(/campaigns with rounds/);
  const [a, b] = [stored('a', [1]), stored('b', [2], { topology: 'consul' })];
  await expect(mergeCampaigns([a, b], folder)).rejects.toThrow(
    /b is another campaign than .*a:\n {2}topology: "consul"/,
  );
  const otherVersions = stored('c', [2], { versions: { patroni: '3.0.2', postgresql: '15.10' } });
  await expect(mergeCampaigns([a, otherVersions], folder)).rejects.toThrow(/\n {2}versions: .*3\.0\.2/);
  const otherRoutes = stored('d', [2], { routes: ['libpq'] });
  await expect(mergeCampaigns([a, otherRoutes], folder)).rejects.toThrow(/\n {2}routes: \["libpq"\] there, null here/);
  await expect(mergeCampaigns([a], folder)).rejects.toThrow(/at least two campaigns/);
});
