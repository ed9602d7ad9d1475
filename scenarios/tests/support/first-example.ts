import { join } from 'node:path';
import { expect } from 'vitest';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from './cli.js';

type Ended = Awaited<ReturnType<typeof startCli>>;

/** Runs the README's first example on the sample's files. */
export async function runFirstExample(): Promise<Ended> {
  const question = ['--config', 'compose/examples/audit', '--rto', '45s', '--rpo', '0'];
  return startCli(['run', 'leader-kill', ...question, '--out', join(REPORTS, 'config'), '--json']);
}

/** Asserts that the example has passed in its worst case. */
export function checkFirstExample({ stdout, exitCode }: Ended): void {
  const { verdict, cause, checks, timings } = JSON.parse(stdout) as RunResult;
  expect([verdict, cause, exitCode]).toEqual(['pass', null, 0]);
  expect(checks.find(({ name }) => name === 'configuration')?.verdict).toBe('pass');
  // The leader has died just after it renewed its key, so nearly all of the ttl of 20 s had to pass.
  const { T0, T3 } = timings.milestones;
  expect((T3?.atMs ?? 0) - (T0?.atMs ?? 0)).toBeGreaterThan(19_000);
}
