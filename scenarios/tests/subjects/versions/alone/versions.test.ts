import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CampaignResult } from '../../../../../src/commands/campaign/campaign.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli, succeedWithJson } from '../../../support/cli.js';

// These tests need PyPI and conda-forge.
const OUT = ['--out', join(REPORTS, 'versions')];

it.each([
  ['14.23', '2.1.7'],
  ['16.14', '3.3.11'],
])('PostgreSQL %s with Patroni %s fails over and rewinds', async (postgresql, patroni) => {
  const versions = `postgresql=${postgresql},patroni=${patroni}`;
  const result = await succeedWithJson<RunResult>(['run', 'leader-kill', '--versions', versions, ...OUT]);
  expect(result).toMatchObject({ versions: { postgresql, patroni }, rejoin: { means: 'rewind' } });
});

it('a bug fails on the last release that has it, and passes on the next', async () => {
  const options = ['--matrix', 'patroni=3.0.3,3.0.4', '--runs', '1', '--json', ...OUT];
  const { stdout, stderr } = await startCli(['campaign', 'postmaster-kill-timeline', ...options]);
  const { cells } = JSON.parse(stdout) as CampaignResult;
  expect(
    cells.flatMap(({ rounds }) => rounds),
    stderr,
  ).toMatchObject([
    { verdict: 'fail', versions: { patroni: '3.0.3' } },
    { verdict: 'pass', versions: { patroni: '3.0.4' } },
  ]);
});

it('an unknown release is refused with those of its branch', async () => {
  const { exitCode, stderr } = await startCli(['run', 'switchover', '--versions', 'patroni=3.2.99', ...OUT]);
  expect(stderr).toContain('got 3.2.99; it has 3.2.0, 3.2.1, 3.2.2');
  expect(exitCode).toBe(64);
});
