import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../support/cli.js';

it("the README's first example passes in its worst case", async () => {
  const question = ['--config', 'compose/examples/audit', '--rto', '45s', '--rpo', '0'];
  const run = await startCli(['run', 'leader-kill', ...question, '--out', join(REPORTS, 'config'), '--json']);
  const { verdict, cause, checks, timings } = JSON.parse(run.stdout) as RunResult;
  process.stderr.write(`the README's first example: ${verdict}\n`);
  expect([verdict, cause, run.exitCode]).toEqual(['pass', null, 0]);
  expect(checks.find(({ name }) => name === 'configuration')?.verdict).toBe('pass');
  // The leader has died just after it renewed its key, so nearly all of the ttl of 20 s had to pass.
  const { T0, T3 } = timings.milestones;
  expect((T3?.atMs ?? 0) - (T0?.atMs ?? 0)).toBeGreaterThan(19_000);
});
