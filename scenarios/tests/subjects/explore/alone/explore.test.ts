import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, expect, it } from 'vitest';
import type { ExploreResult } from '../../../../../src/commands/explore/result.js';
import { REPORTS, said, startCli } from '../../../support/cli.js';

/** The planted bug: a slow script before each promotion, so a failover takes longer than the timers promise. */
const STACK = `
settings: { retryTimeout: 9 }
patroni: { postgresql: { pre_promote: sleep 20 } }
`;

it('finds a planted bug, also across a kill -9, and cuts it down to one fault', { timeout: 2_400_000 }, async () => {
  const stack = join(mkdtempSync(join(tmpdir(), 'explore-')), 'planted.yaml');
  writeFileSync(stack, STACK);
  const directory = join(REPORTS, 'explore', 'latest');
  const options = ['--stack', stack, '--faults', 'kill,clients-terminated', '--seed', '6', '--bail'];
  const first = startCli(['explore', ...options, '--for', '10min', '--out', REPORTS]);
  await said(first, /^Shrinking failure 1/m);
  first.kill('SIGKILL');
  await first;

  const { stdout, stderr, exitCode } = await startCli(['explore', '--resume', directory, '--json']);
  const { failures } = JSON.parse(stdout) as ExploreResult;
  expect(failures, stderr).toMatchObject([{ check: 'write-outage', shrunk: { faults: 1, passed: 0 } }]);
  expect(exitCode).toBe(1);
  const shrunk = failures[0]?.shrunk;
  assert(shrunk);
  expect(shrunk.steps).toMatch(/^kill of leader/);
  expect(readFileSync(join(directory, shrunk.page), 'utf8')).toMatch(/pre_promote script .* exited with 0/);
  for (const run of readdirSync(join(directory, 'runs')))
    expect(JSON.parse(readFileSync(join(directory, 'runs', run, 'run.json'), 'utf8'))).toMatchObject({
      verdict: 'fail',
    });

  const again = await startCli(['run', join(directory, shrunk.scenario), '--out', REPORTS, '--json']);
  expect([again.exitCode, again.stdout]).toEqual([1, expect.stringContaining('a failover takes at most')]);
});
