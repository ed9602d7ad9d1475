import { parseBoolean, parseInteger, scalarText, sectionOf, type Mapping } from './values.js';

type Reader = (value: unknown) => unknown;

const never: Reader = () => undefined;
const toggle: Reader = (value) => (parseBoolean(value) === undefined ? undefined : value);
const atLeast =
  (least: number, unit?: 'MB'): Reader =>
  (value) =>
    (parseInteger(value, unit) ?? -1) >= least ? (parseInteger(value) ?? value) : undefined;

/**
 * The parameters that must be the same on all nodes. Patroni takes them only from the dynamic configuration, and only
 * with a value that it accepts (patroni/postgresql/config.py, CMDLINE_OPTIONS).
 */
const CLUSTER_WIDE = new Map<string, [read: Reader, unset?: string | number]>([
  ['listen_addresses', [never]],
  ['port', [never]],
  ['cluster_name', [never]],
  [
    'wal_level',
    [(value) => (/^(hot_standby|replica|logical)$/i.test(scalarText(value)) ? value : undefined), 'hot_standby'],
  ],
  ['hot_standby', [(value) => (parseBoolean(value) === true ? value : undefined), 'on']],
  ['max_connections', [atLeast(25), 100]],
  ['max_wal_senders', [atLeast(3), 10]],
  ['wal_keep_segments', [atLeast(1)]],
  ['wal_keep_size', [atLeast(16, 'MB')]],
  ['max_prepared_transactions', [atLeast(0), 0]],
  ['max_locks_per_transaction', [atLeast(32), 64]],
  ['track_commit_timestamp', [toggle, 'off']],
  ['max_replication_slots', [atLeast(4), 10]],
  ['max_worker_processes', [atLeast(2), 8]],
  ['wal_log_hints', [toggle, 'on']],
]);

/** Patroni's own defaults for PostgreSQL. */
export const DEFAULT_PARAMETERS: Mapping = Object.fromEntries(
  [...CLUSTER_WIDE].flatMap(([name, [, unset]]) => (unset === undefined ? [] : [[name, unset]])),
);

/** Patroni reads these below `recovery_conf`. Any below `parameters` replace that section (postgresql/config.py). */
export const RECOVERY_PARAMETER =
  /^(archive_cleanup_command|primary_(conninfo|slot_name)|(promote_)?trigger_file|recovery_(end_command|min_apply_delay|target\w*)|restore_command|standby_mode)$/;

/** Whether a value in a node's own file takes the place of the dynamic one at this path. */
export function mayNodeOverrule([section, key, name = '']: readonly string[]): boolean {
  return section === 'postgresql' && !(key === 'parameters' && CLUSTER_WIDE.has(name));
}

/** Whether settings stand in the DCS or in a node's own file. */
export type Level = 'dynamic' | 'local';

/** The entries of a section `parameters` that Patroni accepts there, with their names in lower case. */
export function acceptedParameters(parameters: unknown, level: Level): Mapping {
  const entries = Object.entries(sectionOf(parameters)).map(([key, value]): [string, unknown] => {
    const name = key.toLowerCase();
    const [read] = CLUSTER_WIDE.get(name) ?? [];
    if (!read) return [name, value];
    return [name, level === 'local' ? undefined : read(value)];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
