import { expect, it } from 'vitest';
import { parseVersions } from './package-options.js';

it('reads --versions', () => {
  expect(parseVersions('patroni=forky, etcd=bookworm')).toEqual({ patroni: 'forky', etcd: 'bookworm' });
});

it.each(['patroni', 'patroni=', 'patroni=sid', 'redis=forky', 'patroni=forky=trixie', ''])('refuses "%s"', (text) => {
  expect(() => parseVersions(text)).toThrow(/Expected patroni, .* patroni=forky/);
});
