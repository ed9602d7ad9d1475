import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/paths.js';
import { withTemporaryFolder } from '../../../src/core/temporary-folder.js';

const MAIN = join(packageRoot(), 'dist/cli/main.js');

/** Runs a shell script in which `list` prints several kB. */
const run = (script: string, cwd?: string) =>
  execa('bash', ['-c', `list() { "$0" "${MAIN}" list --json; }; ${script}`, process.execPath], { cwd, reject: false });

it.runIf(existsSync('/dev/full'))('output to a full disk is an error', async () => {
  expect(await run('list > /dev/full')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('ENOSPC') as string,
  });
});

it('output that fits only in part is an error', () =>
  withTemporaryFolder(async (folder) => {
    const cut = await run('ulimit -f 1; list > list.json', folder);
    expect(cut).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('EFBIG') as string });
  }));

it('a closed pipe is no error', async () => {
  expect(await run('set -o pipefail; list | true')).toMatchObject({ exitCode: 0, stderr: '' });
});
