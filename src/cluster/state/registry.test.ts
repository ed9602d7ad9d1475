import { describe, expect, it } from 'vitest';
import { consentName, type Impact } from './kind.js';
import type { StateReading, UnloggedRelation } from './reading.js';
import { differencesOf, refuseState, stakesIn } from './registry.js';
import { buildArchiver, configurationOf, readingOf, serverOf, slotOf } from './testing/reading.js';

const ALL = ['db1', 'db2', 'db3'];
const NOTHING: Impact = {
  ...{ movesLead: false, rewinds: false, crashesLeader: false, hitsDcs: false },
  ...{ restarts: [], reloads: [], disconnects: [], replaces: [] },
};
const restarting = (names: string[]): Impact => ({ ...NOTHING, restarts: names, reloads: names, disconnects: names });
const IMPACTS = {
  replica: restarting(['db2']),
  crash: { ...restarting(['db1']), crashesLeader: true },
  switchover: { ...restarting(ALL), movesLead: true },
  forced: { ...restarting(ALL), movesLead: true, rewinds: true, replaces: ALL },
};
const consents = (state: StateReading, impact: Impact) =>
  stakesIn(state, impact).flatMap(({ consent }) => consent ?? []);

const CACHE: UnloggedRelation = { kind: 'table', database: 'shop', name: 'public.cache', owner: null, count: 1000 };
const cdc = slotOf('cdc');
const ignoring = { config: { ignore_slots: [{ name: 'cdc', type: 'logical' }] } };
const permanent = { config: { slots: { cdc: { database: 'shop', plugin: 'pgoutput' } } } };
const failover = slotOf('cdc', { isFailover: true });
const synced = { slots: [{ ...failover, isSynced: true }] };
const sender = { name: 'barman', address: null, state: 'streaming', slot: null, isLogical: false };
const onDb2 = (given: Parameters<typeof configurationOf>[0]) =>
  readingOf({ db2: { configuration: configurationOf(given) } });

const withPostgres = (postgresql: object) => ({ config: { postgresql } });
const NO_HINTS = { server: serverOf({ allowsRewind: false }) };
const withOwn = (onDivergence: Record<string, boolean>) => ({
  drift: { changes: [], lines: {}, edited: [], tags: [], unshared: [], copies: '', onDivergence },
});
const withArchiver = (given: Parameters<typeof buildArchiver>[0]) =>
  readingOf({ db1: { archiver: buildArchiver(given) } });

describe('consent', () => {
  it.each<[string, StateReading, string, string]>([
    [
      'an unlogged table',
      readingOf({ db1: { unlogged: [CACHE] } }),
      'table:shop.public.cache',
      'crash switchover forced',
    ],
    [
      'the sequence of an unlogged table',
      readingOf({ db1: { unlogged: [{ ...CACHE, kind: 'sequence', name: 'public.s', owner: 'public.cache' }] } }),
      'table:shop.public.cache',
      'crash switchover forced',
    ],
    ['use_pg_rewind that is off', readingOf({}, withPostgres({ use_pg_rewind: false })), 'reinit', 'forced'],
    ['a member without hints and checksums', readingOf({ db2: NO_HINTS }), 'reinit', 'forced'],
    ["use_pg_rewind that one member's file turns off", readingOf({ db2: withOwn({}) }), 'reinit', 'forced'],
    [
      "use_pg_rewind in the members' files alone",
      readingOf(
        Object.fromEntries(ALL.map((name) => [name, withOwn({ use_pg_rewind: true })])),
        withPostgres({ use_pg_rewind: false }),
      ),
      '',
      '',
    ],
    [
      'a diverged member that Patroni copies anew',
      readingOf({ db2: NO_HINTS }, withPostgres({ remove_data_directory_on_diverged_timelines: true })),
      '',
      '',
    ],
    [
      'an archive that fails',
      withArchiver({ lastFailedAgoMs: 500, lastFailedWal: '01' }),
      'archive:db1',
      'switchover forced',
    ],
    [
      'an archive that hangs',
      withArchiver({ queue: { files: 9, oldestAgoMs: 90_000 } }),
      'archive:db1',
      'switchover forced',
    ],
    ['an archive that is busy', withArchiver({ queue: { files: 9, oldestAgoMs: 9000 } }), '', ''],
    ['an ignored slot', readingOf({ db1: { slots: [cdc] } }, ignoring), 'slot:cdc', 'switchover forced'],
    ['an ignored slot of a replica', readingOf({ db2: { slots: [cdc] } }, ignoring), 'slot:cdc', 'forced'],
    ['an unknown slot', readingOf({ db1: { slots: [cdc] } }), 'slot:cdc', 'replica crash switchover forced'],
    ['a permanent slot', readingOf(Object.fromEntries(ALL.map((name) => [name, { slots: [cdc] }])), permanent), '', ''],
    [
      'a permanent slot without copies',
      readingOf({ db1: { slots: [cdc] } }, permanent),
      'slot:cdc',
      'switchover forced',
    ],
    ['a failover slot', readingOf({ db1: { slots: [failover] }, db2: synced, db3: synced }), '', ''],
    [
      'a failover slot with one copy',
      readingOf({ db1: { slots: [failover] }, db2: synced }),
      'slot:cdc',
      'switchover forced',
    ],
    ["a member's slot", readingOf({ db1: { slots: [slotOf('db2', { type: 'physical' })] } }), '', ''],
    ['a receiver', readingOf({ db1: { senders: [sender, { ...sender, name: 'db2' }] } }), 'receiver:barman', 'forced'],
    [
      'a subscription',
      readingOf({ db1: { subscriptions: [{ name: 'feed', database: 'shop', isEnabled: true }] } }),
      'subscription:shop.feed',
      'forced',
    ],
    [
      'a scheduled switchover',
      readingOf({}, { scheduledSwitchover: { at: 'noon' } }),
      'scheduled:switchover',
      'switchover forced',
    ],
    [
      'a pending setting',
      onDb2({ pending: [{ name: 'work_mem', value: '9MB', needsRestart: false }] }),
      'setting:work_mem',
      'replica switchover forced',
    ],
    [
      'a changed pg_hba.conf',
      onDb2({ unloadedFiles: ['pg_hba.conf'] }),
      'file:pg_hba.conf',
      'replica switchover forced',
    ],
    [
      'a broken file',
      onDb2({ errors: ['postgresql.conf:3: syntax error'] }),
      'errors:db2',
      'replica switchover forced',
    ],
    ['ALTER SYSTEM on one member', onDb2({ alterSystem: { work_mem: '9MB' } }), 'alter-system:work_mem', 'forced'],
    [
      'a backup',
      readingOf({ db2: { jobs: [{ kind: 'backup', name: 'pg_dump' }] } }),
      'backup:pg_dump',
      'replica switchover forced',
    ],
    ['a prepared transaction', readingOf({ db1: { preparedTransactions: [{ gid: 'a', database: 'shop' }] } }), '', ''],
    [
      'a database that was not read',
      { ...readingOf(), unread: [{ part: 'unlogged', member: 'db1', database: 'shop', reason: 'no login' }] },
      'unread:shop',
      'crash switchover forced',
    ],
  ])('for %s', (_what, state, name, impacts) => {
    const needed = Object.entries(IMPACTS).flatMap(([key, impact]) => consents(state, impact).map((one) => [key, one]));
    expect(needed).toEqual(impacts.split(' ').flatMap((key) => (key ? [[key, name]] : [])));
    expect(stakesIn(state, NOTHING)).toEqual([]);
    expect(differencesOf(state, state).filter(({ kind }) => kind !== 'unread')).toEqual([]);
  });

  it.each([
    ['220', ['setting:max_connections', 'backup:pg_dump']],
    ['150', ['setting:max_connections']],
  ])('covers the replicas where a crash changes max_connections from 200 to %s', (value, needed) => {
    const pending = [{ name: 'max_connections', value, needsRestart: true }];
    const state = readingOf({
      db1: { configuration: configurationOf({ pending, inForce: { max_connections: '200' } }) },
      db2: { jobs: [{ kind: 'backup', name: 'pg_dump' }] },
    });
    expect(consents(state, IMPACTS.crash)).toEqual(needed);
  });

  it('is asked of the other users of the DCS, also of those that cannot be listed', () => {
    const state = { ...readingOf(), dcsUsers: { names: ['billing'], unlisted: { dcs: 'etcd', reason: 'denied' } } };
    expect([consents(state, IMPACTS.forced), consents(state, { ...NOTHING, hitsDcs: true })]).toEqual([
      [],
      ['billing', 'etcd'],
    ]);
  });

  it('has names that a list and a shell leave whole, and that differ as the things do', () => {
    expect(['a,b', 'a%2cb', '"ü $x"'].map((name) => consentName('table', name))).toEqual([
      ...['table:a%2cb', 'table:a%252cb', 'table:%22%c3%bc%20%24x%22'],
    ]);
  });
});

it.each([
  [readingOf({}, { isPaused: true }), 'shop is paused'],
  [readingOf({ db3: { server: serverOf({ applyDelayMs: 3_600_000 }) } }), 'db3 is a delayed replica'],
  [readingOf({ db3: { server: serverOf({ isReplayPaused: true }) } }), 'db3 has paused its replay'],
  [
    readingOf(
      {},
      {
        members: [{ name: 'db1', role: 'standby_leader', tags: {}, scheduledRestart: null, hasPendingRestart: false }],
      },
    ),
    'shop is a standby cluster',
  ],
])('refuses with the true reason, case %#', (state, reason) => {
  expect(() => refuseState(state, 'shop')).toThrow(reason);
});

describe('the differences', () => {
  const before = readingOf(
    {
      db1: { unlogged: [CACHE], slots: [cdc], configuration: configurationOf({ inForce: { max_connections: '100' } }) },
    },
    { scheduledSwitchover: { at: 'noon' } },
  );
  const texts = (after: StateReading) => differencesOf(before, after).map(({ text }) => text);

  it('are all listed', () => {
    const changed = { db1: { configuration: configurationOf({ inForce: { max_connections: '120' } }) } };
    expect(texts(readingOf(changed, { leader: 'db2' }))).toEqual([
      'The leader was db1, and is db2.',
      'The unlogged table public.cache in the database shop had 1,000 rows, and is empty.',
      'The logical slot cdc is gone from db1.',
      'The switchover that is scheduled for noon is gone.',
      'The setting max_connections on db1 was 100, and is 120.',
    ]);
  });

  it('call nothing gone that could not be read', () => {
    const unread = [{ part: 'server', member: 'db1', reason: 'timeout' } as const];
    expect(texts({ members: [{ name: 'db1' }], unread })).toEqual([
      'The unlogged table public.cache in the database shop could not be read again.',
      'Unknown: could not read the state of db1 afterwards (timeout).',
    ]);
  });
});
