import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replayCommand } from '../../cli/run/replay.js';
import { packageRoot } from '../../core/paths.js';
import type { RunResult } from '../../verdict/explain/run-result.js';

it('the example report can be replayed, and its reads outlast the leader', async () => {
  const { stdout } = await replayCommand(join(packageRoot(), 'reports', 'example'), { json: true });
  const { checks, timings } = JSON.parse(stdout) as RunResult;
  // Until a release renews the example, its pass as a whole may be retracted.
  expect(new Set(checks.map(({ verdict }) => verdict))).toEqual(new Set(['pass']));
  expect(timings.readOutage).toBeNull();
});
