import { existsSync, readFileSync } from 'node:fs';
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

it('the example report has no dead link', () => {
  const folder = join(packageRoot(), 'reports', 'example');
  const links = [...readFileSync(join(folder, 'report.html'), 'utf8').matchAll(/<a href="([^"#]+)/g)];
  expect(links.length).toBeGreaterThan(0);
  expect(links.map(([, path = '']) => path).filter((path) => !existsSync(join(folder, path)))).toEqual([]);
});
