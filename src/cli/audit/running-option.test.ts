import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseRunning } from '../../deployment/input/parse-facts.js';

it('reads any release, with or without the revision of its package', async () => {
  const release = fc.tuple(fc.nat(9), fc.nat(30), fc.nat(99)).map((parts) => parts.join('.'));
  await fc.assert(
    fc.property(release, release, fc.constantFrom('', '-1+deb13u1', '~rc1'), (haproxy, patroni, revision) => {
      const first = parseRunning(`HAProxy=${haproxy}${revision}, postgresql=16.4`);
      expect(parseRunning(`patroni=v${patroni}`, first)).toEqual({ haproxy, patroni, postgresql: '16.4' });
    }),
    { seed: 1 },
  );
});

it('takes etcd and vip-manager', () => {
  expect(parseRunning('etcd=v3.6.9,vip-manager=5.0.0-1')).toEqual({ etcd: '3.6.9', 'vip-manager': '5.0.0' });
});

it.each(['', 'haproxy=3.0', 'haproxy=trixie', 'nginx=1.2.3', 'patroni=4.0.7,patroni=4.0.8'])('refuses "%s"', (text) => {
  expect(() => parseRunning(text)).toThrow(/^Expected/);
});
