import { expect, it } from 'vitest';
import { parseVersions } from './package-options.js';

it('reads --versions', () => {
  expect(parseVersions('patroni=forky, etcd=bookworm')).toEqual({ patroni: 'forky', etcd: 'bookworm' });
});

it.each(['patroni', 'patroni=', 'redis=forky', ''])('refuses "%s"', (text) => {
  expect(() => parseVersions(text)).toThrow(/Expected patroni, .* patroni=forky/);
});

it('takes the version of a built-in program', () => {
  expect(parseVersions('postgresql=15,patroni=4.1,haproxy=3.0.11')).toEqual({
    postgresql: 'bookworm',
    patroni: '4.1',
    haproxy: 'trixie',
  });
});

it.each([
  ['haproxy=2.8', 'bookworm (2.6.12), trixie (3.0.11)'],
  ['patroni=4', 'trixie (4.0.7) or forky (4.1.5)'],
  ['patroni=forky=trixie', 'the package of Debian'],
  ['patroni=./patroni', 'the package of Debian'],
  ['etcd=3.6', 'your own binary, such as ./etcd, or the package of Debian bullseye'],
  ['consul=trixie', 'your own binary, such as ./consul.'],
])('answers %s with the versions that there are', (text, answer) => {
  expect(() => parseVersions(text)).toThrow(answer);
});
