import { expect, it } from 'vitest';
import { hasMountIn, parseMounts } from './mounts.js';

const mounts = parseMounts('/dev/vda / ext4 rw 0 0\ntmpfs /tmp/my\\040work/root/dev/shm tmpfs rw,nodev 0 0\n');

it('reads paths with spaces, types and options', () => {
  expect(mounts).toEqual([
    { path: '/', type: 'ext4', options: ['rw'] },
    { path: '/tmp/my work/root/dev/shm', type: 'tmpfs', options: ['rw', 'nodev'] },
  ]);
});

it('finds a mount below a folder, and not below one with a longer name', () => {
  expect(hasMountIn('/tmp/my work', mounts)).toBe(true);
  expect(hasMountIn('/tmp/my', mounts)).toBe(false);
});
