import { isTruthy, parseBoolean, parseInteger, pythonInteger, scalarText, sectionOf, type Mapping } from './values.js';
import { withNewNames } from './versions.js';

/**
 * The DCS holds the dynamic configuration as it was typed. Patroni converts each value when it uses it, and not all
 * in the same way (patroni/global_config.py, patroni/config.py).
 */
interface Rule<Value> {
  /** Undefined for a value that Patroni cannot read. */
  read: (stored: unknown) => Value | undefined;
  unset: Value;
}

const time = (unset: number): Rule<number> => ({ read: pythonInteger, unset });
const integer = (unset: number, unit?: 's'): Rule<number> => ({ read: (value) => parseInteger(value, unit), unset });
const toggle: Rule<boolean> = { read: parseBoolean, unset: false };
const mode: Rule<boolean | 'quorum'> = {
  read: (value) => (scalarText(value).toLowerCase() === 'quorum' ? 'quorum' : parseBoolean(value)),
  unset: false,
};

/** The values of `synchronous_cross_site` (patroni/utils.py, SyncCrossSiteMode). */
export const CROSS_SITE_MODES = [
  'any',
  'balanced',
  'local_only',
  'remote_only',
  'prefer_local',
  'prefer_remote',
] as const;
export type CrossSiteMode = (typeof CROSS_SITE_MODES)[number];

const crossSite: Rule<CrossSiteMode> = {
  read: (value) => CROSS_SITE_MODES.find((one) => one === scalarText(value).toLowerCase()),
  unset: 'any',
};

const RULES = {
  ttl: time(30),
  loop_wait: time(10),
  retry_timeout: time(10),
  maximum_lag_on_failover: integer(1_048_576),
  maximum_lag_on_syncnode: integer(-1),
  max_timelines_history: integer(0),
  member_slots_ttl: integer(1800, 's'),
  primary_race_backoff: integer(0),
  primary_start_timeout: integer(300),
  primary_stop_timeout: integer(0),
  synchronous_mode: mode,
  synchronous_mode_strict: toggle,
  synchronous_node_count: integer(1),
  synchronous_cross_site: crossSite,
  manage_synchronized_standby_slots: toggle,
  failsafe_mode: toggle,
  check_timeline: toggle,
  pause: toggle,
};

type Scalars = { [Name in keyof typeof RULES]: (typeof RULES)[Name]['unset'] };

/** The switches of `postgresql:` that Patroni does not parse: any text is on. A node's file overrides them. */
export const REWIND_SWITCHES = [
  'use_pg_rewind',
  'remove_data_directory_on_rewind_failure',
  'remove_data_directory_on_diverged_timelines',
] as const;

/** A dynamic configuration as Patroni understands it, by its names since 3.0. Other keys are as stored. */
export interface DynamicConfig extends Scalars, Mapping {
  /** Undefined unless the cluster really follows another one. */
  standby_cluster: Mapping | undefined;
  postgresql: Mapping & Record<(typeof REWIND_SWITCHES)[number] | 'use_slots', boolean>;
}

/** The names of the single values at the top of a dynamic configuration. */
export const SCALAR_NAMES: readonly string[] = Object.keys(RULES);

/** Converts a stored configuration, and adds Patroni's defaults. The times are not adjusted: see `withTimesInForce`. */
export function readDynamicConfig(stored: unknown): DynamicConfig {
  const given = withNewNames(sectionOf(stored));
  const scalars = Object.fromEntries(
    Object.entries(RULES).map(([name, { read, unset }]) => [name, read(given[name]) ?? unset]),
  ) as Scalars;
  const standby = sectionOf(given['standby_cluster']);
  const isStandby = ['host', 'port', 'restore_command'].some((key) => isTruthy(standby[key]));
  const postgresql = sectionOf(given['postgresql']);
  return {
    ...given,
    ...scalars,
    synchronous_mode: !isStandby && scalars.synchronous_mode,
    synchronous_node_count: Math.max(scalars.synchronous_node_count, scalars.synchronous_mode_strict ? 1 : 0),
    standby_cluster: isStandby ? standby : undefined,
    postgresql: {
      ...postgresql,
      ...Object.fromEntries(REWIND_SWITCHES.map((name) => [name, isTruthy(postgresql[name])])),
      use_slots: !('use_slots' in postgresql) || parseBoolean(postgresql['use_slots']) === true,
    } as DynamicConfig['postgresql'],
  };
}

/** A stored value that does not mean what it seems to. */
export interface MisreadValue {
  path: string[];
  /** One sentence that names the setting. */
  message: string;
}

/** Lists the values that Patroni cannot read, or reads as their opposite. */
export function misreadValues(stored: unknown): MisreadValue[] {
  const given = withNewNames(sectionOf(stored));
  const unreadable = Object.entries(RULES).flatMap(([name, { read, unset }]) => {
    const value = given[name] ?? unset;
    if (read(value) !== undefined) return [];
    const result = read === pythonInteger ? 'keeps the timeouts and parameters that it had before' : `uses ${unset}`;
    return [{ path: [name], message: `Patroni cannot read ${name} ${JSON.stringify(value)}, and ${result}` }];
  });
  return [...unreadable, ...textsTakenAsOn(given, 'postgresql', REWIND_SWITCHES)];
}

/** Lists the switches of a section that are "false" or "off" in quotes. */
export function textsTakenAsOn(config: Mapping, section: string, names: readonly string[]): MisreadValue[] {
  const values = sectionOf(config[section]);
  return names
    .filter((name) => isTruthy(values[name]) && parseBoolean(values[name]) === false)
    .map((name) => ({
      path: [section, name],
      message: `Patroni takes ${name} ${JSON.stringify(values[name])} as true, like any other string`,
    }));
}
