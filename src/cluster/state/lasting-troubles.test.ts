import { describe, expect, it } from 'vitest';
import { LastingTroubles } from './lasting-troubles.js';
import type { Archiver, DcsState, ListedMember, MemberReading, Slot, StateReading } from './reading.js';

const MB = 1024 ** 2;
const SERVER = { version: 170_002, applyDelayMs: 0, isReplayPaused: false, hasRestoreCommand: false, walPosition: 900 };
const REPLICA = { ...SERVER, inRecovery: true };
const ARCHIVER: Archiver = {
  ...{ mode: 'on', archivedCount: 5, failedCount: 0, lastFailedWal: null },
  ...{ lastArchivedAgoMs: 900_000, lastFailedAgoMs: null, queue: { files: 0, oldestAgoMs: null } },
};
const FAILING = { ...ARCHIVER, lastFailedAgoMs: 500, lastFailedWal: '0A', queue: { files: 1, oldestAgoMs: 900 } };

function slot(name: string, differs: Partial<Slot> = {}): Slot {
  const flags = { isActive: false, isTemporary: false, isFailover: false, isSynced: false, isInvalid: false };
  const base = { name, type: 'physical', database: null, plugin: null } as const;
  return { ...base, ...flags, retainedBytes: 32 * MB, restartPosition: 100, ...differs };
}

interface Shape {
  db1?: Partial<MemberReading>;
  db2?: Partial<MemberReading>;
  listed?: Partial<ListedMember>;
  leaderState?: string;
  config?: DcsState['config'];
}

/** db1 leads, and db2 streams from it. */
function reading({ db1, db2, listed, leaderState = 'running', config = {} }: Shape = {}): StateReading {
  const plain = { tags: {}, scheduledRestart: null, hasPendingRestart: false };
  const members = [
    { ...plain, name: 'db1', role: 'leader', state: leaderState },
    { ...plain, name: 'db2', role: 'replica', state: 'streaming', ...listed },
  ];
  const parts = { slots: [], archiver: ARCHIVER };
  return {
    dcs: { leader: 'db1', members, isPaused: false, scheduledSwitchover: null, config },
    members: [
      { name: 'db1', ...parts, server: { ...SERVER, inRecovery: false }, receiver: null, ...db1 },
      { name: 'db2', ...parts, server: REPLICA, receiver: { status: 'streaming', silentMs: 20 }, ...db2 },
    ],
    unread: [],
  };
}

/** The lasting troubles after readings that are 20 s apart. */
function after(shapes: readonly Shape[], version = '4.0.7'): string[] {
  const troubles = new LastingTroubles();
  const seen = shapes.map((shape, index) => troubles.see(reading(shape), index * 20_000, version));
  return seen.at(-1)?.lasting.map(({ kind, member }) => `${kind} ${member}`) ?? [];
}

const SILENT = { status: 'streaming', silentMs: 25_000 };
const BY_REST = { db2: { server: undefined, receiver: undefined }, listed: { state: 'running' } } as unknown as Shape;
const LOGICAL = slot('cdc', { type: 'logical' });

describe('the WAL of a running cluster', () => {
  it.each<[string, Shape, string]>([
    ['a replica without a receiver', { db2: { receiver: null } }, 'replica db2'],
    [
      'a silent receiver that lags',
      { db2: { receiver: SILENT, server: { ...REPLICA, walPosition: 1 } } },
      'replica db2',
    ],
    ['nostream without an archive', { db2: { receiver: null }, listed: { tags: { nostream: true } } }, 'replica db2'],
    ['a replica that only Patroni tells of', BY_REST, 'replica db2'],
    ['a logical slot, but not its copy', { db1: { slots: [LOGICAL] }, db2: { slots: [LOGICAL] } }, 'slot db1'],
    [
      'a permanent slot, but not its copy',
      { db1: { slots: [slot('far')] }, db2: { slots: [slot('far')] }, config: { slots: { far: {} } } },
      'slot db1',
    ],
    ['an ignored slot on a replica', { db2: { slots: [slot('old')] }, config: { ignore_slots: [{}] } }, 'slot db2'],
    ["a member's slot with 2 GB", { db1: { slots: [slot('db3', { retainedBytes: 2048 * MB })] } }, 'slot db1'],
    ['a failing archive_command', { db1: { archiver: FAILING } }, 'archive db1'],
    [
      'a failure that is not counted',
      { db1: { archiver: { ...ARCHIVER, queue: { files: 2, oldestAgoMs: 40_000 } } } },
      'archive db1',
    ],
  ])('stands still at %s, once that has lasted', (_what, shape, expected) => {
    expect(after([shape, shape])).toEqual([expected]);
    expect(after([{}, shape])).toEqual([]);
    expect(after([shape, shape, {}])).toEqual([]);
  });

  it.each<[string, Shape]>([
    ['an idle cluster', { db2: { receiver: SILENT } }],
    ['a leader that restarts', { db2: { receiver: null }, leaderState: 'restarting' }],
    ['a replica that restarts', { ...BY_REST, listed: { state: 'starting' }, db1: { slots: [slot('db2')] } }],
    ['the slot of a member whose Patroni restarts', { db1: { slots: [slot('db3')] } }],
    ["Patroni's copy of a member's slot", { db2: { slots: [slot('db1', { retainedBytes: 2048 * MB })] } }],
    ['a slot that holds next to nothing', { db1: { slots: [{ ...LOGICAL, retainedBytes: 56 }] } }],
    [
      'nostream with an archive',
      {
        db2: { receiver: null, server: { ...REPLICA, hasRestoreCommand: true } },
        listed: { tags: { nostream: true } },
      },
    ],
    ['an archive that has recovered', { db1: { archiver: { ...FAILING, lastArchivedAgoMs: 100 } } }],
    ['the failures of a former leader', { db2: { archiver: FAILING } }],
  ])('is in order with %s', (_what, shape) => expect(after([shape, shape])).toEqual([]));

  it('is in order while a replica replays what it has, and while a consumer polls', () => {
    const at = (position: number): Shape => ({
      db1: { slots: [{ ...LOGICAL, restartPosition: position }] },
      db2: { receiver: null, server: { ...REPLICA, walPosition: position } },
    });
    expect(after([at(1), at(2)])).toEqual([]);
  });

  it('is not judged by a Patroni that lists every replica as running', () => {
    expect(after([BY_REST, BY_REST], '3.0.2')).toEqual([]);
  });

  it('keeps a trouble that cannot be read for a while', () => {
    const troubles = new LastingTroubles();
    for (const ms of [0, 20_000]) troubles.see(reading({ db1: { archiver: FAILING } }), ms);
    const silent: StateReading = { members: [], unread: [{ part: 'dcs', reason: 'no answer' }] };
    expect(troubles.see(silent, 40_000).lasting).toMatchObject([{ kind: 'archive' }]);
  });
});
