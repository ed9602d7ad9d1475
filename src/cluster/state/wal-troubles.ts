import { readDynamicConfig } from '../components/patroni/dynamic-config.js';
import { readTags } from '../components/patroni/tags.js';
import { isSince } from '../components/patroni/versions.js';
import type { DcsState, ListedMember, MemberReading, PartName, Slot, StateReading } from './reading.js';
import { isSpared, ownerOfSlot } from './slots.js';
import { plural } from '../../core/units.js';

/** The parts of a reading that `walTroublesIn` needs. pg_monitor may read them. */
export const WAL_PARTS: readonly PartName[] = ['server', 'slots', 'receiver', 'archiver'];

interface Standstill {
  member: string;
  /** A number that grows while the WAL moves after all; null where none is known. */
  progress: number | null;
}

/** A place where WAL does not move on. */
export type WalTrouble = Standstill &
  (
    | { kind: 'replica'; usesArchive: boolean; isStandbyLeader: boolean; isNofailover: boolean }
    | { kind: 'slot'; slot: Slot; isOfMember: boolean }
    | { kind: 'archive'; failedWal: string | null; waitingFiles: number | undefined }
  );

const WORKING: readonly string[] = ['running', 'streaming', 'in archive recovery'];
/** A receiver that lacks WAL hears of it within milliseconds. One that lacks none may hear nothing for ever. */
const SILENT_MS = 5000;
/** A consumer that polls an idle cluster leaves a few records in its slot. */
const LEAST_SLOT_BYTES = 1024 ** 2;
/** The slot of a member waits for its return, also through a restart or a new copy of its data. */
const LEAST_MEMBER_SLOT_BYTES = 1024 ** 3;
/** The archiver tries again every minute, so an older failure is of a file that no longer waits. */
const FAILED_LATELY_MS = 180_000;
/** A working archiver takes a file at once. One that is only slow shows progress in the next readings. */
const LONGEST_WAIT_MS = 5000;

/**
 * What one reading shows. A restart shows the same for some seconds, so only `LastingTroubles` tells what to warn of.
 * @param version Of Patroni, where some members cannot be asked by SQL.
 */
export function walTroublesIn({ dcs, members }: StateReading, version?: string): WalTrouble[] {
  if (!dcs) return [];
  const readingOf = (name: string | null): MemberReading => members.find((one) => one.name === name) ?? { name: '' };
  const leader = readingOf(dcs.leader);
  const hasSource = dcs.members.some(({ name, state = '' }) => name === dcs.leader && WORKING.includes(state));
  return dcs.members.flatMap((listed) => {
    const own = readingOf(listed.name);
    return [
      ...(hasSource ? withoutStream(listed, own, leader, version) : []),
      ...unusedSlots(own, leader, dcs),
      ...failingArchive(own),
    ];
  });
}

function withoutStream(
  { name, role, state, tags, lagBytes }: ListedMember,
  { server, receiver }: MemberReading,
  leader: MemberReading,
  version: string | undefined,
): WalTrouble[] {
  const { nostream, nofailover } = readTags(tags, version);
  const usesArchive = server?.hasRestoreCommand ?? state === 'in archive recovery';
  const isStandbyLeader = role === 'standby_leader';
  if (role === 'leader' || server?.inRecovery === false || (usesArchive && (nostream || isStandbyLeader))) return [];
  const trouble = { kind: 'replica', member: name, usesArchive, isStandbyLeader, isNofailover: nofailover } as const;
  if (!server || receiver === undefined) {
    // Before 3.0.4, Patroni lists a replica that streams as running too.
    const isListedSo = state === 'in archive recovery' || (state === 'running' && isSince(version ?? '0', '3.0.4'));
    return isListedSo ? [{ ...trouble, progress: lagBytes == null ? null : -lagBytes }] : [];
  }
  const progress = server.walPosition ?? null;
  const isBehind = progress !== null && progress < (leader.server?.walPosition ?? 0);
  const streams = receiver?.status === 'streaming' && !(isBehind && (receiver.silentMs ?? 0) > SILENT_MS);
  return streams ? [] : [{ ...trouble, progress }];
}

function unusedSlots({ name, slots = [] }: MemberReading, leader: MemberReading, dcs: DcsState): WalTrouble[] {
  return slots.flatMap((slot): WalTrouble[] => {
    if (slot.isActive || slot.isTemporary || slot.isInvalid) return [];
    const owner = ownerOfSlot(slot, dcs);
    const isOfMember = owner === 'member' || (owner === 'user' && isOfAbsentMember(slot, dcs));
    // Patroni, PostgreSQL and pg_failover_slots keep copies on replicas, which follow the slots of the leader.
    const hasOriginal =
      slot.isSynced || (slot.type === 'logical' && leader.slots?.some((one) => one.name === slot.name));
    if (name !== dcs.leader && (isOfMember || owner === 'permanent' || hasOriginal)) return [];
    if ((slot.retainedBytes ?? 0) < (isOfMember ? LEAST_MEMBER_SLOT_BYTES : LEAST_SLOT_BYTES)) return [];
    return [{ kind: 'slot', member: name, slot, isOfMember, progress: slot.restartPosition ?? null }];
  });
}

/** Patroni drops a physical slot that it is not told to ignore, unless it keeps it for a member that the DCS has lost. */
function isOfAbsentMember(slot: Slot, dcs: DcsState): boolean {
  const { postgresql } = readDynamicConfig(dcs.config);
  return slot.type === 'physical' && postgresql.use_slots && !dcs.isPaused && !isSpared(slot, dcs);
}

/** pg_stat_archiver counts no failure if the command hangs, is not found or is killed. Then only the queue shows it. */
export function failingArchive({ name, server, archiver }: MemberReading): Extract<WalTrouble, { kind: 'archive' }>[] {
  if (!server || !archiver || archiver.mode === 'off' || (server.inRecovery && archiver.mode !== 'always')) return [];
  const { lastFailedAgoMs, lastArchivedAgoMs, lastFailedWal, archivedCount, queue } = archiver;
  const fails = (lastFailedAgoMs ?? Infinity) < Math.min(lastArchivedAgoMs ?? Infinity, FAILED_LATELY_MS);
  if (queue?.files === 0 || (!fails && (queue?.oldestAgoMs ?? 0) < LONGEST_WAIT_MS)) return [];
  const failedWal = fails ? lastFailedWal : null;
  return [{ kind: 'archive', member: name, failedWal, waitingFiles: queue?.files, progress: archivedCount }];
}

/** "the WAL archive of db1 fails at 00000002.history, and 2 files wait" */
export function describeFailingArchive(
  member: string,
  { failedWal, waitingFiles }: { failedWal: string | null; waitingFiles?: number | undefined },
): string {
  const what = failedWal === null ? 'does not advance' : `fails at ${failedWal}`;
  const waiting = waitingFiles === undefined ? '' : `, and ${plural(waitingFiles, 'file waits', 'files wait')}`;
  return `the WAL archive of ${member} ${what}${waiting}`;
}
