import { describe, expect, it } from 'vitest';
import type { PatroniStatus } from './client.js';
import { isStreaming } from './client.js';
import { isSince, withNamesOf, withNewNames } from './versions.js';

it.each([
  ['4.0.7', '4.0', true],
  ['10.1.0', '4.0', true],
  ['3.0.2', '3.0', true],
  ['2.0.2', '3.0', false],
])('Patroni %s is since %s: %s', (version, since, expected) => expect(isSince(version, since)).toBe(expected));

it('names settings as the version does', () => {
  const config = { ttl: 20, primary_start_timeout: 300 };
  const old = { ttl: 20, master_start_timeout: 300 };
  expect(withNamesOf('2.0.2', config)).toEqual(old);
  expect(withNamesOf('3.0.2', config)).toEqual(config);
  expect(withNewNames(old)).toEqual(config);
  expect(withNewNames({ ...old, primary_start_timeout: 0 })).toEqual({ ttl: 20, primary_start_timeout: 0 });
});

describe('a replica of a Patroni before 3.0.4', () => {
  const patroni = { version: '3.0.2', scope: 'chaos' };
  const replica: PatroniStatus = { role: 'replica', state: 'running', patroni };
  const leader = (state: string): PatroniStatus => ({
    ...{ role: 'master', state: 'running', patroni },
    replication: [{ application_name: 'patroni2', state }],
  });

  it('streams if its leader says so', () => {
    expect(isStreaming('patroni2', replica, leader('streaming'))).toBe(true);
    expect(isStreaming('patroni2', replica, leader('catchup'))).toBe(false);
    expect(isStreaming('patroni3', replica, leader('streaming'))).toBe(false);
    expect(isStreaming('patroni2', replica, null)).toBe(false);
  });

  it('does not stream by a sender that has outlived its host', () => {
    expect(isStreaming('patroni2', { ...replica, state: 'stopped' }, leader('streaming'))).toBe(false);
    const later = { ...replica, patroni: { ...patroni, version: '4.0.7' } };
    expect(isStreaming('patroni2', later, leader('streaming'))).toBe(false);
  });

  it('is believed itself since then', () => {
    const own = { ...replica, replication_state: 'in archive recovery' };
    expect(isStreaming('patroni2', own, leader('streaming'))).toBe(false);
  });
});
