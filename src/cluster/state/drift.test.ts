import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { addDrift, askForDrift, type DriftAnswer } from './drift.js';
import type { Impact } from './kind.js';
import type { StateReading } from './reading.js';
import { differencesOf, stakesIn } from './registry.js';
import { readingOf } from './testing/reading.js';

const HBA = '/data/pg_hba.conf';
const FILE = { file: HBA, isWritten: true, modifiedMs: 0, hex: Buffer.from('CANARY').toString('hex') };
const REWINDS = { postgresql: { use_pg_rewind: true } };
const UNTOUCHED: DriftAnswer = {
  changes: [],
  edited: [],
  files: [FILE],
  lines: { [HBA]: [] },
  tags: {},
  dynamic: REWINDS,
  onDivergence: REWINDS.postgresql,
};
const BY_HAND = {
  changes: [{ file: HBA, name: null, now: 'local all app peer', next: null }],
  lines: { [HBA]: ['local all app peer'] },
};

const AUTO = '/data/postgresql.auto.conf';
const OF_ALTER_SYSTEM = {
  changes: [{ file: AUTO, name: 'restore_command', now: '[hidden]', next: null }],
  files: [{ ...FILE, file: AUTO, isWritten: false }],
};

function read(ofLeader: Partial<DriftAnswer> | string, config = {}): Promise<StateReading> {
  const copies = mkdtempSync(join(tmpdir(), 'copies-'));
  onTestFinished(() => rmSync(copies, { recursive: true }));
  const db1 = typeof ofLeader === 'string' ? ofLeader : { ...UNTOUCHED, ...ofLeader };
  return addDrift(readingOf({}, { config }), new Map(Object.entries({ db1, db2: UNTOUCHED, db3: UNTOUCHED })), copies);
}

function listConsents(state: StateReading, member = 'db1'): string[] {
  const impact: Impact = {
    ...{ movesLead: false, rewinds: false, crashesLeader: false, hitsDcs: false },
    ...{ restarts: [member], reloads: [member], disconnects: [member], replaces: [member] },
  };
  return stakesIn(state, impact).flatMap(({ consent }) => consent ?? []);
}

it.each<[Partial<DriftAnswer> | string, string[]]>([
  [{}, []],
  [BY_HAND, ['file:pg_hba.conf']],
  [{ changes: [{ file: 'postgresql.conf', name: 'jit', now: 'off', next: null }] }, ['setting:jit']],
  [OF_ALTER_SYSTEM, ['alter-system:restore_command']],
  [{ edited: [{ file: '/etc/patroni.yml', mayBeLoaded: false }] }, ['file:patroni.yml']],
  [{ edited: [{ file: '/etc/patroni.yml', mayBeLoaded: true }], tags: { nosync: false } }, []],
  [{ edited: [{ file: '/etc/patroni.yml', mayBeLoaded: true }], tags: { nosync: true } }, ['file:patroni.yml']],
  [{ files: [{ ...FILE, isWritten: false, hex: '' }] }, ['file:pg_hba.conf']],
  [{ dynamic: { postgresql: { pg_hba: [] } } }, ['unread:db1']],
  ['it has no Python', ['unread:db1']],
])('with %j, needs the consents %j', async (answer, names) => {
  expect(listConsents(await read(answer))).toEqual(names);
});

it("counts the leader's edits in the loss of a replica only in synchronous mode", async () => {
  expect(listConsents(await read(BY_HAND), 'db2')).toEqual([]);
  expect(listConsents(await read(BY_HAND, { synchronous_mode: true }), 'db2')).toEqual(['file:pg_hba.conf']);
});

it('keeps a private copy, and names the lost line and the copy afterwards', async () => {
  const before = await read(BY_HAND);
  const copies = before.members[0]?.drift?.copies ?? '';
  const copy = join(copies, 'db1', 'pg_hba.conf.19700101T000000.000Z');
  expect([readdirSync(copies), readFileSync(copy, 'utf8'), statSync(copy).mode & 0o777]).toEqual([
    ['db1'],
    'CANARY',
    0o600,
  ]);
  expect(JSON.stringify(before)).not.toContain(FILE.hex);
  expect(differencesOf(before, before)).toEqual([]);
  expect(differencesOf(before, await read({})).map(({ text }) => text)).toEqual([
    'pg_hba.conf on db1 now lacks the line "local all app peer".',
    `Copies of the earlier files, with their secrets, are in ${copies}`,
  ]);
});

it('keeps a copy of the ALTER SYSTEM that Patroni deletes', async () => {
  const copies = (await read(OF_ALTER_SYSTEM)).members[0]?.drift?.copies ?? '';
  expect(readdirSync(join(copies, 'db1'))).toEqual(['postgresql.auto.conf.19700101T000000.000Z']);
});

it('does not quote an answer that it cannot parse', async () => {
  const remote = { exec: () => Promise.resolve({ exitCode: 0, stdout: 'CANARY', stderr: '' }) };
  expect(await askForDrift(remote, 'shop', 'db1')).toBe('its answer was not understood');
});
