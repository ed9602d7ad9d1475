/** Gaps that Patroni is known to have. Most have the name of the scenario that shows them. */
export const HAZARDS = {
  'patroni-freeze': 'A frozen Patroni cannot demote its PostgreSQL. A watchdog closes this.',
  'patroni-kill-stays-down': 'A dead Patroni cannot demote its PostgreSQL. A watchdog closes this.',
  'dns-outage-patroni-restart': 'A Patroni that starts without its DCS does not demote. A watchdog closes this.',
  'leader-pause': 'A leader that thaws takes writes until Patroni notices. Synchronous mode closes this.',
  'cpu-starvation': 'A starved leader keeps its key and hardly serves, or loses it and demotes late.',
  'postmaster-freeze': 'Patroni does not fail over from a PostgreSQL that hangs but exists.',
  'disk-stall': 'Commits hang for as long as the disk does, and no replica takes over.',
  'sick-leader': 'A leader that can renew its key is not replaced, however badly it serves.',
  'sick-standby': 'Commits wait for a synchronous standby that hangs but exists, up to wal_sender_timeout.',
  'maintenance-mode': 'In maintenance mode Patroni neither restarts, promotes nor demotes a node.',
  'forced-failover': 'A manual failover may promote a node that is not synchronous.',
  'rewind-off': 'A diverged node stays out. use_pg_rewind closes this.',
  'rewind-impossible':
    'A node whose pg_rewind has failed stays out. remove_data_directory_on_rewind_failure closes this.',
  'reinit-killed': 'A node that is killed during its base backup stays out until it is reinitialised.',
  'wal-removed': 'A replica whose WAL the leader has removed stays out until it is reinitialised.',
} as const;

export type HazardName = keyof typeof HAZARDS;

/** The hazards of a fault, by the harm that they explain. */
export interface FaultHazards {
  /** Its node acknowledges writes beside a newer leader. */
  stale?: HazardName;
  /** Writes wait, and nothing fails over. */
  stall?: HazardName;
  /** A failover loses writes in spite of synchronous mode. */
  loss?: HazardName;
}
