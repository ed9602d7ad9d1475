import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { makeBaseArchive } from './base-archive.js';
import { readHost } from './host.js';

vi.mock(import('../../core/programs.js'), async (original) => ({ ...(await original()), findProgram: () => null }));

it.for([
  { isSetup: false, installs: false },
  { isSetup: true, installs: true },
])('installs a missing mmdebstrap only in set-up: $isSetup', async ({ isSetup, installs }, { onTestFinished }) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  await withTemporaryFolder(async (folder) => {
    writeFileSync(join(folder, 'apt-get'), `#!/bin/sh\necho "$*" >> ${folder}/calls\nexit 1`, { mode: 0o755 });
    vi.stubEnv('PATH', folder);
    const host = { ...readHost(), isRoot: true, usesApt: true, mayInstall: true };
    const making = makeBaseArchive(host, { suite: 'bullseye', info: () => undefined, isSetup });
    await expect(making).rejects.toMatchObject({ code: installs ? 'INSTALL_FAILED' : 'MMDEBSTRAP_MISSING' });
    expect(readFileSync(join(folder, 'calls'), 'utf8').includes('install mmdebstrap')).toBe(installs);
  });
});
