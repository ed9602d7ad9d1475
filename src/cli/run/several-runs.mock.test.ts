import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { withExecutor } from '../../commands/campaign/executor.js';
import { EnvironmentError } from '../../core/errors.js';
import { judge } from '../../verdict/judge/judge.js';
import { leaderKill, scenario } from '../../verdict/judge/testing/cases.js';
import { runCommand } from './run.js';
import type { Executor } from '../../run/jobs/job.js';

vi.mock('../../commands/campaign/executor.js', () => ({ withExecutor: vi.fn() }));

const passed = judge(scenario(), leaderKill().events());

it.each([
  [['pass', 'pass'], 0],
  [['fail', 'pass'], 1],
  [['pass', 'fail'], 1],
  [['inconclusive', 'pass'], 2],
  [['error', 'pass'], 3],
  [['fail', 'error'], 1],
  [['fail', 'no engine'], 1],
  [['pass', 'no engine'], 3],
])('two scenarios that end with %j exit with %i', async (endings, exitCode) => {
  const out = mkdtempSync(join(tmpdir(), 'several-runs-'));
  const runAll: Executor['runAll'] = async (jobs, { onEnd }) => {
    for (const [index, verdict] of endings.entries()) {
      if (verdict === 'no engine') throw new EnvironmentError(verdict);
      await onEnd(jobs[index], { result: { ...passed, verdict }, directory: out, failure: null });
    }
  };
  vi.mocked(withExecutor).mockImplementation((_request, _context, use) => use({ runAll }));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(await runCommand(['steady', 'leader-kill'], { out, keep: false, json: true })).toMatchObject({ exitCode });
});
