import { expect, it } from 'vitest';
import { parseVersions } from './package-options.js';

it('reads --versions', () => {
  expect(parseVersions('patroni=forky, etcd=bookworm')).toEqual({ patroni: 'forky', etcd: 'bookworm' });
});

it.each(['patroni', 'patroni=', 'redis=forky', 'patroni=forky=trixie', ''])('refuses "%s"', (text) => {
  expect(() => parseVersions(text)).toThrow(/Expected patroni, .* patroni=forky/);
});

it('takes the version of a built-in program', () => {
  expect(parseVersions('postgresql=15,patroni=4.1,haproxy=3.0.11')).toEqual({
    postgresql: 'bookworm',
    patroni: 'forky',
    haproxy: 'trixie',
  });
});

it.each([
  ['postgresql=16', '13 (bullseye), 15 (bookworm), 17 (trixie) or 18 (forky). Try `--versions postgresql=17`'],
  ['postgresql=1', 'Try `--versions postgresql=13`'],
  ['patroni=4', '4.0.7 (trixie) or 4.1.5 (forky)'],
  ['patroni=sid', '--patroni-source'],
  ['etcd=3.5', 'docs/stacks.md'],
])('answers %s with the versions that there are', (text, answer) => {
  expect(() => parseVersions(text)).toThrow(answer);
});
