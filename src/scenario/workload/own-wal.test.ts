import { expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { OwnWal } from './own-wal.js';

const PRIMARY = { inRecovery: false, walReceiver: null, receivedLsn: null };
const replica = (receivedLsn: string) => ({ inRecovery: true, walReceiver: 'streaming', receivedLsn });

/** The load last wrote at 0 s, and the probe at 3 s. `later` changes the looks at `nowMs`; null leaves one out. */
function pauses({ later = {}, nowMs = 3100, loadMs = 0, replicas = ['b', 'c'], load = 'ok', written = 'a' }) {
  const ownWal = new OwnWal();
  const follow = (event: object) => ownWal.follow(event as NewEvent);
  const look = (t: number, lsn: string, changes: object) => {
    const looks = { a: PRIMARY, ...Object.fromEntries(replicas.map((name) => [name, replica(lsn)])), ...changes };
    for (const [target, seen] of Object.entries<object | null>(looks))
      if (seen) follow({ kind: 'probe', outcome: 'ok', t, target, ...seen });
  };
  look(0, '0/1', {});
  follow({ kind: 'write', outcome: load, t: loadMs });
  follow({ kind: 'write', outcome: 'rejected', t: 3000 });
  follow({ kind: 'direct-write', outcome: 'ok', t: 3000, target: written });
  look(nowMs, '0/2', later);
  return ownWal.pauses('a', nowMs);
}

it.for<[string, object]>([
  ['at once', {}],
  ['for 5 s', { nowMs: 7900 }],
  ['beside a dead node', { replicas: ['b', 'c', 'd'], later: { d: null } }],
  ['for a role that may not see the walreceiver', { later: { b: { ...replica('0/2'), walReceiver: null } } }],
  ['for a load that began in the outage', { load: 'rejected' }],
])('pauses the direct writes while they alone move the replicas: %s', ([, situation]) => {
  expect(pauses(situation)).toBe(true);
});

it.for<[string, object]>([
  ['the load writes', { loadMs: 2900 }],
  ['the last one is 5 s old', { nowMs: 8000 }],
  ['a single replica has no rival', { replicas: ['b'] }],
  ['a replica is cut off', { later: { b: replica('0/1') } }],
  ['a replica was promoted', { replicas: ['b', 'c', 'd'], later: { b: PRIMARY } }],
  ['the primary is new, and has not taken one', { written: 'z' }],
  ['a replica refuses the probe', { later: { b: { outcome: 'rejected' } } }],
  ['a replica is silent', { later: { b: null } }],
  ['the primary is frozen', { later: { a: null } }],
  ['the primary refuses the probe', { later: { a: { outcome: 'rejected' } } }],
])('lets them go on when %s', ([, situation]) => {
  expect(pauses(situation)).toBe(false);
});
