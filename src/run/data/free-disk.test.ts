import { expect, it } from 'vitest';
import { GB } from '../../core/size.js';
import { requireFreeDisk, type NodeDisk } from './free-disk.js';

const on = (...devices: string[]): NodeDisk[] =>
  devices.map((device, index) => ({ node: `n${index}`, device, totalBytes: 100 * GB, freeBytes: 10 * GB }));

it('counts the data once for each node on a disk', () => {
  expect(() => requireFreeDisk(on('a', 'b', 'c'), 3 * GB)).not.toThrow();
  expect(() => requireFreeDisk(on('a', 'a', 'a'), 3 * GB)).toThrow(/n0, n1, n2 has 10.0 GB free.* need about 11.0 GB/);
});
