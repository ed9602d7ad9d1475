import { expect, it } from 'vitest';
import { twinsAtOnce } from './twins-at-once.js';

it.each([
  [false, 3, 2, 3],
  [true, 1, 2, 3],
  [true, 3, 2, 2],
  [true, 3, 16, 6],
])('with TLS %s and %i proxies, %i cores carry %i twins', (tls, proxies, cores, twins) => {
  const programs = Array.from({ length: proxies }, (_one, at) => ({
    program: 'haproxy' as const,
    host: `proxy${at + 1}`,
  }));
  expect(twinsAtOnce({ tls, programs }, { cores, memoryBytes: 2 ** 34 })).toBe(twins);
});
