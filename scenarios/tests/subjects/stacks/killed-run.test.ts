import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readHistory } from '../../../../src/history/read.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { lastStarted, startedUntil } from '../../support/interrupt.js';
import { leftBy } from '../../support/engine.js';
import { withReducedLoad } from '../../support/reduced-load.js';

/** Other test files run the same scenario at the same time. */
const OUT = join(REPORTS, 'killed-run');

it('kill -9 during a partition leaves a history that is whole to the last moment, and nothing else', async () => {
  const { child } = await startedUntil(/effective/, [withReducedLoad('leader-network-loss'), '--out', OUT]);
  // Events are on disk within 200 ms.
  await new Promise((resolve) => setTimeout(resolve, 500));
  child.kill('SIGKILL');
  await child;
  const run = lastStarted('leader-network-loss', OUT);
  const events = await readHistory(join(run, 'history.ndjson'));
  expect(events.some((event) => event.kind === 'fault' && event.stage === 'effective')).toBe(true);
  const replay = await startCli(['replay', run]);
  expect(replay.exitCode, replay.stderr).toBe(2);
  expect(replay.stdout).toContain('INCONCLUSIVE');
  const next = await startCli(['heal']);
  expect(next.exitCode, next.stdout + next.stderr).toBe(0);
  expect(await leftBy(child.pid)).toEqual([]);
});
