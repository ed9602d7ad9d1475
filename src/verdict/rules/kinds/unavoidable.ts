import type { Hazard, Problem } from '../rule.js';

const STALL: Hazard['explains'] = { outage: true };
const HANG: Hazard['explains'] = { ...STALL, 'split-brain': ({ fences }) => !fences };
const STUCK: Hazard['explains'] = { stuck: true };

const ROWS: readonly [name: string, explains: Hazard['explains'], text: string][] = [
  ['cpu-starvation', HANG, 'A starved leader keeps its key and hardly serves, or loses it and demotes late.'],
  ['postmaster-freeze', HANG, 'Patroni does not fail over from a PostgreSQL that hangs but exists.'],
  ['disk-stall', HANG, 'Commits hang for as long as the disk does, and no replica takes over.'],
  ['sick-leader', STALL, 'A leader that can renew its key is not replaced, however badly it serves.'],
  ['sick-standby', STALL, 'Commits wait for a synchronous standby that hangs but exists, up to wal_sender_timeout.'],
  ['forced-failover', { loss: true }, 'A manual failover may promote a node that is not synchronous.'],
  [
    'rewind-impossible',
    STUCK,
    'A node whose pg_rewind has failed stays out. remove_data_directory_on_rewind_failure prevents this.',
  ],
  [
    'rewind-interrupted',
    STUCK,
    'A node whose Patroni is stopped during pg_rewind may stay out. remove_data_directory_on_rewind_failure prevents this.',
  ],
  ['reinit-killed', STUCK, 'A node that is killed during its base backup stays out until it is reinitialised.'],
];

/** Gaps of Patroni that get no warning, since nearly every cluster has them. */
export const UNAVOIDABLE = ROWS.map(([name, explains, text]): Problem => ({
  name,
  hazards: [{ name, text, explains }],
}));
