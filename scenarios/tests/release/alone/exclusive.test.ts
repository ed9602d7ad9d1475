import { expect, it } from 'vitest';
import type { CampaignResult } from '../../../../src/commands/campaign/campaign.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { orphans } from '../../support/engine.js';
import { TESTS_SCOPE } from '../../support/with-scope.js';

// Runs after the files that share the machine, and with none in parallel. So its measurements count, and leftovers are
// those of the other tests.

it('nothing of ours is left of all that was run, killed and interrupted', async () => {
  expect(await orphans(TESTS_SCOPE)).toEqual([]);
});

it('a campaign sees the stack of each round come up where the scenario is about that', async () => {
  const { exitCode, stdout } = await startCli(['campaign', 'bootstrap', '--runs', '1', '--json', '--out', REPORTS]);
  const result = JSON.parse(stdout) as CampaignResult;
  expect(exitCode, result.cells[0]?.rounds[0]?.cause ?? '').toBe(0);
  expect(result).toMatchObject({
    state: 'complete',
    counts: { done: 1 },
    versions: { patroni: expect.stringMatching(/^4/) as string },
  });
  expect(await orphans()).toEqual([]);
});
