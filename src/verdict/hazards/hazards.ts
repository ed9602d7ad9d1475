import type { LogTag } from '../../history/events.js';
import type { Promises } from './promises.js';
import type { HarmKind } from './harms.js';
import type { FailureMode } from '../../history/failure-mode.js';

/** A known gap, as it shows in a run. A fault names the hazard that it can bring about. */
export interface Hazard {
  /** Most have the name of the scenario that shows them. */
  name: string;
  text: string;
  /** The harms that it explains: always, or where the configuration's promises meet a condition. */
  explains: Partial<Record<HarmKind, true | ((promises: Partial<Promises>) => boolean)>>;
  /** What a node logs that it keeps out. */
  obstacle?: LogTag;
}

const STALL: Hazard['explains'] = { outage: true };
const HANG: Hazard['explains'] = { ...STALL, 'split-brain': ({ fences }) => !fences };
const STUCK: Hazard['explains'] = { stuck: true };

/** Gaps of Patroni that no rule of the audit warns of, since nearly every cluster has them. */
const UNAVOIDABLE: readonly [name: string, explains: Hazard['explains'], text: string][] = [
  ['cpu-starvation', HANG, 'A starved leader keeps its key and hardly serves, or loses it and demotes late.'],
  ['postmaster-freeze', HANG, 'Patroni does not fail over from a PostgreSQL that hangs but exists.'],
  ['disk-stall', HANG, 'Commits hang for as long as the disk does, and no replica takes over.'],
  ['sick-leader', STALL, 'A leader that can renew its key is not replaced, however badly it serves.'],
  ['sick-standby', STALL, 'Commits wait for a synchronous standby that hangs but exists, up to wal_sender_timeout.'],
  ['forced-failover', { loss: true }, 'A manual failover may promote a node that is not synchronous.'],
  [
    'rewind-impossible',
    STUCK,
    'A node whose pg_rewind has failed stays out. See docs/reference/findings.md#failed-rewind.',
  ],
  [
    'rewind-interrupted',
    STUCK,
    'A node whose Patroni is stopped during pg_rewind may stay out. See docs/reference/findings.md#interrupted-rewind.',
  ],
  ['reinit-killed', STUCK, 'A node that is killed during its base backup stays out until it is reinitialised.'],
];

export const HAZARDS: readonly Hazard[] = [
  {
    name: 'maintenance-mode',
    text: 'In maintenance mode Patroni neither restarts, promotes nor demotes a node.',
    explains: { 'split-brain': true, outage: true },
  },
  // A watchdog stands still with its machine.
  {
    name: 'leader-pause',
    text: 'A leader that resumes after a freeze takes writes until Patroni notices. Synchronous mode prevents this.',
    explains: { 'split-brain': ({ keepsWrites }) => !keepsWrites },
  },
  {
    name: 'patroni-freeze',
    text: 'A frozen Patroni cannot demote its PostgreSQL. A watchdog prevents this.',
    explains: { 'split-brain': ({ fences }) => !fences },
  },
  {
    name: 'patroni-kill-stays-down',
    text: 'A dead Patroni cannot demote its PostgreSQL. A watchdog prevents this.',
    explains: { 'split-brain': ({ fencesKilledPatroni }) => !fencesKilledPatroni },
  },
  {
    name: 'dns-outage-patroni-restart',
    text: 'A Patroni that starts without its DCS does not demote. A watchdog prevents this.',
    explains: { 'split-brain': ({ fencesKilledPatroni }) => !fencesKilledPatroni },
  },
  {
    name: 'consul-server-network-loss',
    text: 'Consul ends the session of a cut-off leader early, if its agent is a server or has a health check.',
    explains: { 'split-brain': ({ keyLastsTtl, keepsWrites }) => keyLastsTtl === false && !keepsWrites },
  },
  {
    name: 'rewind-off',
    text: 'A diverged node stays out. use_pg_rewind prevents this.',
    explains: { stuck: ({ rejoins }) => rejoins === false },
    obstacle: 'timeline-forked',
  },
  {
    name: 'wal-removed',
    text: 'A replica whose WAL the leader has removed stays out until it is reinitialised.',
    explains: { stuck: true },
    obstacle: 'wal-removed',
  },
  ...UNAVOIDABLE.map(([name, explains, text]) => ({ name, text, explains })),
];

/** The name, if that hazard explains the harm in a cluster with these promises. */
export function hazardFor(harm: HarmKind, name?: string, promises: Partial<Promises> = {}): string | undefined {
  const condition = HAZARDS.find((hazard) => hazard.name === name)?.explains[harm];
  return condition === true || condition?.(promises) ? name : undefined;
}

/** Why a leader that failed in this way went on taking writes. */
export const WHY_UNFENCED: Readonly<Partial<Record<FailureMode, string>>> = {
  frozen: 'Patroni was frozen and could not demote it; no watchdog reset the node',
  orphaned: 'Patroni was dead and could not demote it; no watchdog reset the node',
  isolated: 'cut off, it has to demote itself before the leader key expires',
  'cut-from-dcs': 'without the DCS it has to demote itself before the leader key expires',
};
