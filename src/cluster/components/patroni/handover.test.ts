import { describe, expect, it } from 'vitest';
import { possibleWay, wayToLead, type Candidates } from './handover.js';

/** db1 leads. In synchronous mode db2 is its standby. */
function cluster(tags: Record<string, Record<string, unknown>> = {}, more: Partial<Candidates> = {}): Candidates {
  const roles = { db1: 'leader', db2: more.synchronousMode ? 'sync_standby' : 'replica', db3: 'replica' };
  const members = Object.entries(roles).map(([name, role]) => ({ name, role, tags: tags[name] }));
  return { members, synchronousMode: false, synchronousNodeCount: 1, delayed: [], ...more };
}

const SYNCHRONOUS = { synchronousMode: true };
const because = (pattern: RegExp) => ({ reason: expect.stringMatching(pattern) as string });

describe('without synchronous mode', () => {
  it('one switchover leads to any replica, and none to the leader', () => {
    expect(wayToLead('db3', cluster({ db3: { nosync: true } }))).toEqual({ way: ['db3'] });
    expect(wayToLead('db1', cluster({ db1: { nostream: true } }))).toEqual({ way: [] });
  });

  it.each([
    [{ nofailover: true }, /nofailover/],
    [{ failover_priority: 0 }, /failover_priority/],
    [{ nostream: true }, /nostream/],
  ])('none leads to a member with %j', (tags, reason) => {
    expect(wayToLead('db3', cluster({ db3: tags }))).toEqual(because(reason));
  });

  it('a tag counts only in a version that knows it', () => {
    expect(wayToLead('db3', cluster({ db3: { nostream: true } }, { version: '3.2.2' }))).toEqual({ way: ['db3'] });
  });

  it('none leads to a delayed replica, which Patroni would promote', () => {
    expect(wayToLead('db3', cluster({}, { delayed: ['db3'] }))).toEqual(because(/is a delayed replica/));
  });

  it('a cascading replica gets the lead only from the member that it streams from', () => {
    const db3 = { replicatefrom: 'db2' };
    expect(wayToLead('db3', cluster({ db3 }))).toEqual({ way: ['db2', 'db3'] });
    expect(wayToLead('db3', cluster({ db3, db2: { nofailover: true } }))).toEqual(because(/streams from db2/));
    expect(wayToLead('db3', cluster({ db3: { replicatefrom: 'gone' } }))).toEqual({ way: ['db3'] });
  });
});

describe('in synchronous mode', () => {
  it('the lead goes by way of the synchronous standby', () => {
    expect(wayToLead('db2', cluster({}, SYNCHRONOUS))).toEqual({ way: ['db2'] });
    expect(wayToLead('db3', cluster({}, SYNCHRONOUS))).toEqual({ way: ['db2', 'db3'] });
    expect(possibleWay('db1', 'db3', cluster({}, SYNCHRONOUS))).toEqual({ way: ['db3'] });
  });

  it('it never goes by way of a member that is a risk', () => {
    expect(wayToLead('db3', cluster({}, { ...SYNCHRONOUS, delayed: ['db2'] }))).toEqual(
      because(/has not chosen it as one/),
    );
  });

  it.each([true, 'quorum'] as const)('(%s) it does not reach a member with nosync, nor return to one', (mode) => {
    const tagged = cluster({ db1: { nosync: true }, db3: { sync_priority: 0 } }, { synchronousMode: mode });
    expect(wayToLead('db3', tagged)).toEqual(because(/nosync or sync_priority/));
    expect(possibleWay('db2', 'db1', tagged)).toEqual(because(/nosync/));
  });

  it('it does not reach a member that others outrank under every leader', () => {
    const tags = { db1: { sync_priority: 3 }, db2: { sync_priority: 2 } };
    expect(wayToLead('db3', cluster(tags, SYNCHRONOUS))).toEqual(because(/higher sync_priority/));
    for (const more of [{ synchronousNodeCount: 2 }, { synchronousMode: 'quorum' as const }])
      expect(possibleWay('db1', 'db3', cluster(tags, { ...SYNCHRONOUS, ...more }))).toEqual({ way: ['db3'] });
  });
});
