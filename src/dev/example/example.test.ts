import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replayCommand } from '../../cli/run/replay.js';
import { packageRoot } from '../../core/paths.js';
import type { RunResult } from '../../verdict/explain/run-result.js';

it('the example report can be replayed, and its reads outlast the leader', async () => {
  const { stdout } = await replayCommand(join(packageRoot(), 'reports', 'example'), { json: true });
  const { verdict, timings } = JSON.parse(stdout) as RunResult;
  expect(verdict).toBe('pass');
  expect(timings.readOutage).toBeNull();
});
