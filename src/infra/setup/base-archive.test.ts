import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../../core/programs.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { readHost } from './host.js';
import { describe, expect, it, vi } from 'vitest';
import { parseMounts } from '../../core/mounts.js';
import { canHoldRoot, makeBaseArchive } from './base-archive.js';

const GIB = 1024 ** 3;
const shared = (options: string) => parseMounts(`tmpfs /dev/shm tmpfs ${options} 0 0`);

describe('/dev/shm for mmdebstrap', () => {
  it('is used if it has room and no restrictions', () => {
    expect(canHoldRoot(shared('rw,relatime'), 2 * GIB)).toBe(true);
  });

  it.each(['rw,nosuid,nodev', 'rw,noexec', 'ro'])('is not used if it is mounted %s', (options) => {
    expect(canHoldRoot(shared(options), 2 * GIB)).toBe(false);
  });

  it('is not used if it is small or missing', () => {
    expect(canHoldRoot(shared('rw'), GIB / 16)).toBe(false);
    expect(canHoldRoot([], 2 * GIB)).toBe(false);
  });

  it('is judged by the mount that covers the others', () => {
    expect(canHoldRoot([...shared('rw'), ...shared('rw,noexec')], 2 * GIB)).toBe(false);
  });
});

it('takes Debian 11, and no other release, from the archive when the mirror fails', async ({
  skip,
  onTestFinished,
}) => {
  skip(findProgram('timeout') === null, 'needs timeout of GNU coreutils');
  onTestFinished(() => void vi.unstubAllEnvs());
  await withTemporaryFolder(async (folder) => {
    const script = '#!/bin/sh\nshift $(($# - 2))\n[ "$2" != gone ] && printf %s "$2" > "$1"';
    writeFileSync(join(folder, 'mmdebstrap'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
    const host = { ...readHost(), mirror: 'gone' };
    const info = () => undefined;
    expect(String(await makeBaseArchive(host, { suite: 'bullseye', info }))).toContain('archive.debian.org');
    await expect(makeBaseArchive(host, { suite: 'trixie', info })).rejects.toThrow('exit code 1');
  });
});
