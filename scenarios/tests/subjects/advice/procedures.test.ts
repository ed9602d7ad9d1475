import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import { REPORTS, startCli } from '../../support/cli.js';

const TRIALS = join(packageRoot(), 'src/dev/trials');

it.each(readdirSync(TRIALS))('the procedure in %s works on a real cluster', async (file) => {
  const { exitCode, stdout, stderr } = await startCli(['run', join(TRIALS, file), '--out', join(REPORTS, 'trials')]);
  expect(exitCode, stdout + stderr).toBe(0);
});
