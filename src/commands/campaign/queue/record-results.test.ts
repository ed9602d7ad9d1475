import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CampaignStore, readCampaignDirectory } from '../store.js';
import { campaignByHand, cellByHand, roundByHand } from '../testing/example.js';
import { recordResults } from './record-results.js';
import { packRun } from './run-files.js';

/** How many rounds the stored campaign has after the first, the second and the last one. */
async function storedRounds(saveMs: number): Promise<number[]> {
  const folder = mkdtempSync(join(tmpdir(), 'record-results-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'run'));
  const files = await packRun(join(folder, 'run'));
  const campaign = campaignByHand([cellByHand([])], { runs: 3 });
  const store = new CampaignStore(folder, 'leader-kill');
  const { take, save } = recordResults(campaign, store, () => undefined, saveMs);
  const stored: number[] = [];
  for (const number of [1, 2, 3]) {
    const round = roundByHand(number, 22_000);
    await take({ campaign: 'a', cell: 0, round, worker: 'host', files });
    await save(number === 3);
    stored.push((await readCampaignDirectory(folder)).cells[0]?.rounds.length ?? 0);
  }
  return stored;
}

it('does not store the whole campaign after each result, but after the last one', async () => {
  expect(await storedRounds(60_000)).toEqual([1, 1, 3]);
  expect(await storedRounds(0)).toEqual([1, 2, 3]);
});
