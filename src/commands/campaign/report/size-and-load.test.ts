import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { MB } from '../../../core/size.js';
import { campaignSchema, type Round } from '../campaign.js';
import { checkCampaign, type CampaignCommandOptions, type CheckedCampaign } from '../check-campaign.js';
import { campaignByHand, cellByHand, roundByHand } from '../testing/example.js';
import { formatCampaign } from './command.js';
import { tabulateSizeAndLoad } from './size-and-load.js';

function plan(name: string, options: Partial<CampaignCommandOptions>): Promise<CheckedCampaign> {
  return checkCampaign(name, { out: tmpdir(), json: false, runs: 4, ...options });
}

it("gives each configuration its size and its load, in place of the scenario's", async () => {
  const matrix = ['data=none,1GB', 'background=none,500'];
  const { cells, campaign } = await plan('loaded-leader-kill', { matrix, backgroundClients: 16 });
  expect(
    cells.map(({ scenario: { stack } }) => [stack.data, stack.background?.rate, stack.background?.clients]),
  ).toEqual([
    [false, undefined, undefined],
    [false, 500, 16],
    [['1GB'], undefined, undefined],
    [['1GB'], 500, 16],
  ]);
  // The printed command would be refused with --data or --background beside the matrix.
  expect(formatCampaign(campaign, 'x').match(/--(data|background)\S*/g)).toEqual(['--background-clients']);
});

it("fits a built-in scenario's limits to a size that it was not written for", async () => {
  const { cells } = await plan('leader-kill', { matrix: ['data=none,1GB'] });
  expect(cells.map(({ scenario }) => scenario.isBuiltIn)).toEqual([undefined, true]);
});

it.each([
  [{ matrix: ['background=5,fast'] }, 'MATRIX_INVALID'],
  [{ matrix: ['background=5,10'], background: 5 }, 'MATRIX_INVALID'],
  [{ matrix: ['data=1GB,2GB'], data: ['1GB'] }, 'MATRIX_INVALID'],
  [{ matrix: ['data=1GB,missing.sql'] }, 'DATA_INVALID'],
])('refuses %j', async (options, code) => {
  await expect(plan('leader-kill', options)).rejects.toMatchObject({ code });
});

function roundWith(megabytes: number, rewindMs: number): Round {
  const work = [
    { kind: 'crash-recovery', bytes: 16 * MB, ms: 400 + megabytes / 10 },
    { kind: 'promotion-replay', bytes: megabytes, ms: 20 },
    { kind: 'checkpoint', bytes: 2 * MB, ms: 400_000 / megabytes },
    { kind: 'rewind', bytes: megabytes * MB, ms: rewindMs },
  ];
  const data = { databaseBytes: megabytes * MB, walBytesPerSecond: 0, walToReplayBytes: 0, work };
  const background = { rate: 200, perSecond: 198 };
  return roundByHand(1, 20_000, { data: { ...data, background, amcheck: [{ damaged: [] }] } });
}

function tabulate(matrix: Record<string, string[]>): unknown {
  const cells = [100, 800].map((size) =>
    cellByHand(
      [10, 20, 90].map((ms) => roundWith(size, size * ms)),
      `${size}`,
    ),
  );
  // As a resumed campaign has it.
  const campaign = campaignSchema.parse(campaignByHand(cells, { matrix, dataOptions: '--background 200' }));
  return tabulateSizeAndLoad(campaign.cells.map((cell) => ({ name: cell.name, cell, campaign })))?.cells;
}

it('compares the medians of the steps that grew with the size', () => {
  expect(tabulate({ data: ['100MB', '800MB'] })).toEqual([
    ['data', '100.0 MB', '800.0 MB'],
    ['your load', '198 of 200 transactions/s', '198 of 200 transactions/s'],
    ['pg_rewind', '100.0 MB in 2.00 s, 50.0 MB/s', '800.0 MB in 16.0 s, 50.0 MB/s'],
    ['amcheck', 'no damage in 3 rounds', 'no damage in 3 rounds'],
  ]);
});

it('has every step with much to do where the matrix varies something else', () => {
  expect(tabulate({ ttl: ['20', '30'] })).toContainEqual(expect.arrayContaining(['crash recovery']));
});
