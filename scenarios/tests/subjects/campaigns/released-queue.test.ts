import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Campaign } from '../../../../src/commands/campaign/campaign.js';
import { startQueueServer } from '../../../../src/commands/campaign/queue/queue-server.js';
import { RoundQueue } from '../../../../src/commands/campaign/queue/round-queue.js';
import { SCHEMA } from '../../../../src/commands/campaign/queue/tables.js';
import { Cleanup } from '../../../../src/core/cleanup.js';
import { connect } from '../../../../src/core/libpq/client.js';
import { readStoredCampaign, storedJson, storedPath } from '../../../../src/dev/released/releases.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';

it("the queue's tables of 25b2268 keep their rows, and take a job", async ({ signal, onTestFinished }) => {
  const cleanup = new Cleanup();
  onTestFinished(async () => expect(await cleanup.close()).toEqual([]));
  const address = await startQueueServer(await connectEngine(), cleanup, signal);
  const { client } = await connect(address.connection, {});
  cleanup.add('the session', () => client.end());
  const written = storedJson('25b2268', 'baseline.json') as Campaign;
  const campaign = readStoredCampaign('25b2268', 'baseline.json') as Campaign;
  const round = campaign.cells[0]?.rounds[0];
  await client.query(`DROP SCHEMA ${SCHEMA} CASCADE`);
  await client.query(readFileSync(storedPath('25b2268', 'queue.sql'), 'utf8'));
  await client.query(`INSERT INTO ${SCHEMA}.campaigns VALUES ('old', $1, 'name: small', true, 'small')`, [written]);
  await client.query(`INSERT INTO ${SCHEMA}.rounds VALUES ('old', 0, 1, 'host', $1, 'files')`, [
    { round: written.cells[0]?.rounds[0] },
  ]);

  const queue = await RoundQueue.open(address, 'test');
  cleanup.add('the queue', () => queue.close());
  const stored = { campaign, scenario: 'name: small', argument: 'small', keepAll: true };
  expect(await queue.tables.campaign('old')).toEqual(stored);
  expect(await queue.tables.rounds(['old'], [])).toEqual([
    { campaign: 'old', cell: 0, worker: 'host', round, files: Buffer.from('files') },
  ]);
  await queue.tables.addCampaign('new', { ...stored, job: { loopShare: 0.5 } });
  expect((await queue.tables.campaign('new'))?.job).toEqual({ loopShare: 0.5 });
});
