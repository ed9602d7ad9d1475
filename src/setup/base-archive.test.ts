import { describe, expect, it } from 'vitest';
import { parseMounts } from '../core/mounts.js';
import { canHoldRoot } from './base-archive.js';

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
