import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { checkCampaign } from './check-campaign.js';

const OPTIONS = { out: tmpdir(), json: false };

it.each([{ runs: 999_999_999 }, { runs: 1001, matrix: ['ttl=20,30'] }])('refuses %j', async (options) => {
  await expect(checkCampaign('switchover', { ...OPTIONS, ...options })).rejects.toMatchObject({ code: 'RUNS' });
});

it('accepts as many rounds as the limit', async () => {
  const { campaign } = await checkCampaign('switchover', { ...OPTIONS, runs: 1000, matrix: ['ttl=20,30'] });
  expect(campaign.runs * campaign.cells.length).toBe(2000);
});
