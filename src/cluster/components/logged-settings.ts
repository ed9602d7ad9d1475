/** A limit or a timer that a program reports in its log, usually without its name or its value. */
export interface LoggedSetting {
  /** The program's own name of it. Patroni's are keys of the dynamic configuration. */
  name: string;
  program: 'patroni' | 'postgresql';
  /** The messages that it decides. A message that has its name is about it too. */
  about?: RegExp;
  /** For one of Patroni's: the unit of its number, and what holds where the configuration does not name it. */
  unit?: 's' | 'bytes';
  defaultValue?: number | boolean;
}

const patroni = (name: string, details: Omit<LoggedSetting, 'name' | 'program'>): LoggedSetting => ({
  name,
  program: 'patroni',
  ...details,
});
const postgresql = (name: string, about?: RegExp): LoggedSetting => ({
  name,
  program: 'postgresql',
  ...(about && { about }),
});

/**
 * A quoted log line comes with the settings of this table that it is about. The table chooses no line and names no
 * cause. It lacks what a role or a session can set for itself, such as statement_timeout, since no one value is in force.
 * Sources: patroni/ha.py and patroni/dcs/__init__.py; PostgreSQL's walsender.c, walreceiver.c, slot.c and proc.c.
 */
export const LOGGED_SETTINGS: readonly LoggedSetting[] = [
  patroni('retry_timeout', {
    about: /DCS is not accessible|Error communicating with DCS|failed to update leader lock|Exceeded retry deadline/,
    unit: 's',
    defaultValue: 10,
  }),
  patroni('failsafe_mode', {
    about: /self because DCS is not accessible|POST \S+\/failsafe|failsafe mode/,
    defaultValue: false,
  }),
  patroni('ttl', { about: /do not have the lock|lease not found|lost leader lock/, unit: 's', defaultValue: 30 }),
  patroni('loop_wait', { about: /Loop time exceeded/, unit: 's', defaultValue: 10 }),
  patroni('maximum_lag_on_failover', { about: /maximum replication lag/, unit: 'bytes', defaultValue: 1_048_576 }),
  patroni('check_timeline', { about: /[Tt]imeline .*is behind .*cluster timeline/, defaultValue: false }),
  patroni('primary_start_timeout', {
    about: /starting primary after failure|primary start has timed out|still starting up, \d+ seconds until/,
    unit: 's',
    defaultValue: 300,
  }),
  patroni('member_slots_ttl', { about: /absent cluster member is expired/, unit: 's', defaultValue: 1800 }),
  patroni('synchronous_mode_strict', {
    about: /synchronous standby status to \['\*'\]|synchronous_standby_names.* to "?\*/,
    defaultValue: false,
  }),
  postgresql('wal_sender_timeout', /walsender process due to replication timeout/),
  postgresql('wal_receiver_timeout', /walreceiver due to timeout/),
  postgresql('max_connections', /too many clients|remaining connection slots/),
  postgresql('max_wal_senders'),
  postgresql('max_replication_slots', /all replication slots are in use/),
  postgresql('max_worker_processes'),
  postgresql('wal_keep_size', /WAL segment \S+ has already been removed/),
  postgresql(
    'max_slot_wal_keep_size',
    /invalidating .*slot|to release replication slot|no longer access replication|WAL segment \S+ has already been removed/,
  ),
  postgresql('max_wal_size', /checkpoints are occurring too frequently/),
  postgresql('max_standby_streaming_delay', /conflict with recovery/),
];
