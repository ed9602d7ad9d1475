import type { DcsState, MemberReading, Slot, StateReading } from '../reading.js';
import { sectionOf } from '../../components/patroni/values.js';

/** A cluster of db1, which leads, db2 and db3, with nothing in it but what is given. */
export function readingOf(
  parts: Readonly<Record<string, Partial<MemberReading>>> = {},
  dcs: Partial<DcsState> = {},
): StateReading {
  const names = ['db1', 'db2', 'db3'];
  const { leader = 'db1' } = dcs;
  const config = { ...dcs.config, postgresql: { use_pg_rewind: true, ...sectionOf(dcs.config?.['postgresql']) } };
  const members = names.map((name) => ({
    ...{ name, role: name === leader ? 'leader' : 'replica', tags: {} },
    ...{ scheduledRestart: null, hasPendingRestart: false },
  }));
  return {
    dcs: { leader, members, isPaused: false, scheduledSwitchover: null, ...dcs, config },
    members: names.map((name) => ({
      name,
      server: serverOf({ inRecovery: name !== leader }),
      ...{ slots: [], senders: [], unlogged: [], jobs: [], subscriptions: [], preparedTransactions: [] },
      configuration: configurationOf({}),
      ...parts[name],
    })),
    unread: [],
  };
}

type Part<Name extends keyof MemberReading> = NonNullable<MemberReading[Name]>;

export function serverOf(given: Partial<Part<'server'>>): Part<'server'> {
  const usual = {
    version: 170_000,
    inRecovery: true,
    applyDelayMs: 0,
    isReplayPaused: false,
    hasRestoreCommand: false,
  };
  return { ...usual, ...given };
}

/** An archiver that works, with one file in its queue. */
export function buildArchiver(given: Partial<Part<'archiver'>>): Part<'archiver'> {
  return {
    ...{ mode: 'on', archivedCount: 0, failedCount: 0, queue: { files: 1, oldestAgoMs: 0 } },
    ...{ lastArchivedAgoMs: null, lastFailedAgoMs: null, lastFailedWal: null, ...given },
  };
}

export function configurationOf(given: Partial<Part<'configuration'>>): Part<'configuration'> {
  return { inForce: {}, alterSystem: {}, pending: [], unloadedFiles: [], errors: [], ...given };
}

export function slotOf(name: string, given: Partial<Slot> = {}): Slot {
  return {
    ...{ name, type: 'logical', database: 'shop', plugin: 'pgoutput', retainedBytes: 0 },
    ...{ isActive: false, isTemporary: false, isFailover: false, isSynced: false, isInvalid: false, ...given },
  };
}
