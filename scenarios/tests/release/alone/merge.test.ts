import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CampaignResult } from '../../../../src/commands/campaign/campaign.js';
import { startQueueServer } from '../../../../src/commands/campaign/queue/queue-server.js';
import { Cleanup } from '../../../../src/core/cleanup.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { newestOfSeed, REPORTS, startCli, succeed } from '../../support/cli.js';
import { withReducedLoad } from '../../support/reduced-load.js';

// Runs with no other test in parallel (vitest.config.ts): a campaign whose only round was busy is inconclusive.

const OUT = join(REPORTS, 'merge');

it('`merge` joins a `campaign` of this process with one of a `worker`', async ({ signal, onTestFinished }) => {
  const cleanup = new Cleanup();
  onTestFinished(async () => expect(await cleanup.close()).toEqual([]));
  const { url, ownPassword = '' } = await startQueueServer(await connectEngine(), cleanup, signal);
  const login = { PGPASSWORD: ownPassword };
  const campaign = ['campaign', withReducedLoad('leader-stop'), '--runs', '1', '--out', OUT];
  await succeed([...campaign, '--seed', '100']);
  const worker = startCli(['worker', '--queue', url], login);
  cleanup.add('the worker', async () => {
    worker.kill();
    await worker;
  });
  await succeed([...campaign, '--seed', '200', '--queue', url], login);

  const campaigns = join(OUT, 'leader-stop', 'campaigns');
  await succeed(['merge', newestOfSeed(campaigns, 100), newestOfSeed(campaigns, 200), '--out', OUT]);
  const merged = JSON.parse(readFileSync(join(campaigns, 'latest', 'campaign.json'), 'utf8')) as CampaignResult;
  expect(merged.cells[0]?.rounds).toMatchObject([
    { seed: 100, verdict: 'pass' },
    { seed: 200, verdict: 'pass' },
  ]);
});
