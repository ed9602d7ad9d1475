import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findScenario } from '../../scenario/file/find.js';
import { rejudgeCommand, replayCommand } from './replay.js';

it('keeps the seed and the start of a run that never had a stack', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'replay-'));
  const event = { id: 1, kind: 'phase', t: 15, unc: 0, src: 'runner', phase: 'bring-up' };
  writeFileSync(join(directory, 'history.ndjson'), `${JSON.stringify(event)}\n`);
  copyFileSync(await findScenario('leader-kill'), join(directory, 'scenario.yaml'));
  expect((await replayCommand(directory)).stdout).toContain('leader-kill');

  const start = { seed: 759565, startedAt: '2026-01-01T00:00:00.000Z' };
  writeFileSync(join(directory, 'run.json'), JSON.stringify(start));
  expect((await replayCommand(directory, { verbose: true })).stdout).toContain('--seed 759565');
  await rejudgeCommand(directory);
  expect(JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8'))).toMatchObject(start);
});
