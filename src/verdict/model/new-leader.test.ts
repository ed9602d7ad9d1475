import { expect, it } from 'vitest';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { patroniInForce } from '../../run/config/in-force.js';
import { willAwaitChoice, willLackQuorum } from './strict-mode.js';

const STRICT = { synchronous_mode: true, synchronous_mode_strict: true };
const QUORUM = { synchronous_mode: 'quorum' };

it.for<[string, object, number, string]>([
  ['4.1.6', STRICT, 3, 'nothing'],
  ['5.0.0', STRICT, 3, 'choice'],
  // The old leader is the only standby that there can be.
  ['5.0.0', STRICT, 2, 'nothing'],
  ['5.0.0', { synchronous_mode: true }, 3, 'nothing'],
  ['5.0.0', { ...STRICT, ...QUORUM }, 3, 'nothing'],
  ['5.0.0', { ...STRICT, ...QUORUM, synchronous_cross_site: 'prefer_remote' }, 3, 'choice'],
  ['4.1.6', QUORUM, 2, 'quorum'],
  ['5.0.0', QUORUM, 2, 'nothing'],
])('a new leader of Patroni %s with %j and %i members waits for: %s', ([version, dynamic, confirmers, wait]) => {
  const standbys = { patroni: patroniInForce(readDynamicConfig(dynamic), version), confirmers };
  expect([willAwaitChoice('gone', standbys), willLackQuorum('gone', standbys, version)]).toEqual([
    wait === 'choice',
    wait === 'quorum',
  ]);
});
