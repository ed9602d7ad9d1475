import { DYNAMIC_NAMES, patroniSettingOf } from '../components/patroni/dynamic-settings.js';
import { timesInForce } from '../components/patroni/times-in-force.js';
import type { Change } from '../topology/changes.js';
import { isMapping } from '../topology/pass-through-settings.js';
import { SETTINGS, type Setting } from '../components/settings-table.js';
import { DYNAMIC_TAKEN, fateOfParameter, NEW_NAMES, POSTGRESQL_TAKEN, reasonFor } from './patroni-rules.js';

type Scalar = string | number | boolean;

/** The settings that a stack takes from Patroni, in Patroni's own form, and what was changed or left out. */
export interface TakenSettings {
  patroni: Record<string, unknown>;
  postgresql: Record<string, Scalar>;
  changes: Change[];
}

/** Where a setting stands, by its path: "patroni.yml:12", "GET /config". */
type Locate = (path: readonly string[]) => string;

/** What a stack takes from a dynamic configuration: that of GET /config, or `bootstrap.dcs` of a patroni.yml. */
export function takeDynamic(config: Readonly<Record<string, unknown>>, locate: Locate): TakenSettings {
  const { postgresql, ...own } = config;
  const taken = isMapping(postgresql)
    ? takePostgresql(postgresql, (path) => locate(['postgresql', ...path]))
    : { patroni: {}, postgresql: {}, changes: [] };
  for (const [key, value] of Object.entries(own)) {
    if (value === null) continue;
    const name = NEW_NAMES[key] ?? key;
    if (DYNAMIC_NAMES.includes(name))
      taken.patroni[name] = inForce(name, asBoolean(value), (why) => note(taken, locate([key]), key, value, why));
    else if (DYNAMIC_TAKEN.includes(name)) taken.patroni[name] = value;
    else note(taken, locate([key]), key, undefined, reasonFor(key));
  }
  return taken;
}

/** What Patroni takes only from the dynamic configuration (postgresql/config.py, CMDLINE_OPTIONS). */
const ONLY_DYNAMIC = new Set([
  'max_connections',
  'max_locks_per_transaction',
  'max_prepared_transactions',
  'max_replication_slots',
  'max_wal_senders',
  'max_worker_processes',
  'track_commit_timestamp',
  'wal_keep_segments',
  'wal_keep_size',
  'wal_level',
  'wal_log_hints',
]);

/** What a stack takes from a section `postgresql:`; `isLocal`: that of a node's own file. */
export function takePostgresql(
  section: Readonly<Record<string, unknown>>,
  locate: Locate,
  { isLocal = false } = {},
): TakenSettings {
  const { parameters, ...own } = section;
  const taken: TakenSettings = { patroni: {}, postgresql: {}, changes: [] };
  const kept = Object.entries(own).filter(([key, value]) => POSTGRESQL_TAKEN.includes(key) && value !== null);
  if (kept.length > 0) {
    taken.patroni['postgresql'] = Object.fromEntries(kept.map(([key, value]) => [key, asBoolean(value)]));
  }
  for (const key of Object.keys(own)) {
    if (!POSTGRESQL_TAKEN.includes(key))
      note(taken, locate([key]), `postgresql.${key}`, undefined, reasonFor(`postgresql.${key}`));
  }
  for (const [name, value] of Object.entries(isMapping(parameters) ? parameters : {})) {
    if (!isScalar(value)) continue;
    const at = locate(['parameters', name]);
    if (isLocal && ONLY_DYNAMIC.has(name)) {
      note(taken, at, name, value, 'left out: Patroni takes it only from the dynamic configuration');
      continue;
    }
    const renamed = newForm(name, value);
    if (renamed) {
      Object.assign(taken.postgresql, renamed);
      const [form] = Object.entries(renamed).map(([key, now]) => `${key}: ${now}`);
      note(taken, at, name, value, `changed: later versions of PostgreSQL have it as ${form}`);
      continue;
    }
    const why = fateOfParameter(name);
    if (why === undefined) taken.postgresql[name] = value;
    // Some hold a secret: a connection string, the key of an extension.
    else note(taken, at, name, undefined, why);
  }
  return taken;
}

/** The usual size of a WAL segment. */
const SEGMENT_MB = 16;

/** A parameter of an old PostgreSQL as later ones have it; undefined for any other. */
function newForm(name: string, value: Scalar): Record<string, string> | undefined {
  if (name === 'wal_keep_segments') return { wal_keep_size: `${Number(value) * SEGMENT_MB}MB` };
  return name === 'wal_level' && /^(archive|hot_standby)$/.test(String(value)) ? { wal_level: 'replica' } : undefined;
}

/** Patroni reads YAML 1.1, where `on` and `yes` are true. */
export function asBoolean(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (/^(on|yes|true)$/i.test(value)) return true;
  return /^(off|no|false)$/i.test(value) ? false : value;
}

function isScalar(value: unknown): value is Scalar {
  return ['string', 'number', 'boolean'].includes(typeof value);
}

function note({ changes }: TakenSettings, at: string, name: string, value: unknown, why: string): void {
  // A command may hold a password.
  const text = isScalar(value) ? String(value) : ' ';
  changes.push({ at, was: /\s/.test(text) ? name : `${name}: ${text}`, why });
}

/** The value that Patroni runs: it raises one below its floor, with only a line in its log. */
function inForce(name: string, written: unknown, changed: (why: string) => void): unknown {
  const value = typeof written === 'string' && /^-?\d+$/.test(written) ? Number(written) : written;
  const setting = patroniSettingOf(name);
  const floor = setting === undefined ? undefined : (SETTINGS[setting] as Setting).floor;
  if (floor === undefined || Number(value) >= floor) return value;
  changed(`changed: Patroni runs it as ${floor}`);
  return floor;
}

const TIMINGS = { ttl: 30, loop_wait: 10, retry_timeout: 10 };

/** Patroni ignores synchronous_mode_strict without synchronous_mode; a stack does not take the two together. */
export function adjustStrictMode({ patroni, changes }: TakenSettings): void {
  if (!patroni['synchronous_mode_strict'] || (patroni['synchronous_mode'] ?? false) !== false) return;
  patroni['synchronous_mode_strict'] = false;
  changes.push({
    at: 'synchronous_mode_strict',
    was: 'synchronous_mode_strict: true',
    why: 'changed: Patroni ignores it without synchronous_mode',
  });
}

/** Takes the timings that Patroni runs where they break its rule loop_wait + 2 × retry_timeout ≤ ttl. */
export function adjustTimings({ patroni, changes }: TakenSettings): void {
  const { ttl, loop_wait, retry_timeout }: typeof TIMINGS = { ...TIMINGS, ...patroni };
  if (loop_wait + 2 * retry_timeout <= ttl) return;
  const adjusted = timesInForce({ ttl, loop_wait, retry_timeout });
  Object.assign(patroni, adjusted);
  changes.push({
    at: "Patroni's rule loop_wait + 2 × retry_timeout ≤ ttl",
    was: `loop_wait: ${loop_wait}, retry_timeout: ${retry_timeout}, ttl: ${ttl}`,
    why: `changed: Patroni runs loop_wait ${adjusted.loop_wait} and retry_timeout ${adjusted.retry_timeout}`,
  });
}
