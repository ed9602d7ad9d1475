import { posix } from 'node:path';
import { digestSecret } from '../../core/secrets/hidden.js';
import { isSameValue, type ServerParameter } from '../components/patroni/postgres-value.js';
import type { Query } from './queries.js';
import type { Configuration } from './reading.js';

export interface SettingRow extends ServerParameter {
  name: string;
  context: string;
  source: string;
  file: string | null;
  isPending: boolean;
}

export interface FileRow {
  name: string | null;
  value: string | null;
  file: string | null;
  line: number | null;
  error: string | null;
  /** Its file was written in the second of the last reload, or later. */
  isNewer: boolean | null;
}

const SETTINGS = `SELECT lower(name) AS name, setting, unit, vartype, current_setting(name) AS shown, context, source,
  sourcefile AS file, pending_restart AS "isPending" FROM pg_settings`;

const FILES = `SELECT lower(name) AS name, setting AS value, sourcefile AS file, sourceline AS line, error,
  (pg_stat_file(sourcefile, true)).modification >= date_trunc('second', pg_conf_load_time()) AS "isNewer"
  FROM pg_file_settings ORDER BY seqno`;

const UNLOADED = `SELECT setting AS file FROM pg_settings
  WHERE CASE WHEN name IN ('hba_file', 'ident_file') THEN (pg_stat_file(setting, true)).modification > pg_conf_load_time() END`;

/** A rule that cannot match, such as `hostssl` without TLS, is no obstacle to a start. */
const HBA_ERRORS = `SELECT 'pg_hba.conf:' || line_number AS place FROM pg_hba_file_rules
  WHERE error NOT LIKE '%cannot match%'`;

/** Patroni writes these by the member's role. */
const BY_ROLE =
  /^(primary_(conninfo|slot_name)|synchronous_standby_names|recovery_.*|restore_command|archive_cleanup_command|promote_trigger_file)$/;
/** An extension or an application may keep anything in a setting with a dot. */
const MAY_BE_SECRET = /command|conninfo|passphrase|\./;
/** What pg_file_settings says both of a wrong value and of one that needs a restart. */
const NOT_APPLIED = 'setting could not be applied';

/** Compares the files of a server with what it runs. Needs a superuser. */
export async function readConfiguration(query: Query): Promise<Configuration> {
  // First: reading pg_file_settings sets pending_restart in this session for values that no reload has seen.
  const files = await query<FileRow>(FILES);
  const settings = await query<SettingRow>(SETTINGS);
  const unloaded = await query<{ file: string }>(UNLOADED);
  const wrongRules = await query<{ place: string }>(HBA_ERRORS);
  const { errors, ...values } = compareWithFiles(settings, files);
  return {
    ...values,
    unloadedFiles: unloaded.map(({ file }) => posix.basename(file)),
    errors: [...errors, ...wrongRules.map(({ place }) => `${place}: a rule that PostgreSQL rejects`)],
  };
}

export function compareWithFiles(
  settings: readonly SettingRow[],
  files: readonly FileRow[],
): Omit<Configuration, 'unloadedFiles'> {
  const own = settings.filter(({ name }) => !BY_ROLE.test(name));
  const byName = new Map(settings.map((row) => [row.name, row]));
  const shown = (name: string, value: string): string =>
    MAY_BE_SECRET.test(name) && (byName.get(name)?.vartype ?? 'string') === 'string' ? digestOf(value) : value;
  // The last entry of a name counts.
  const entries = new Map(files.map((row) => [row.name, row]));
  const isWrong = ({ name, error }: FileRow): boolean =>
    error !== null && !(name === null ? /without restarting/.test(error) : isWaiting(error, byName.get(name)));
  return {
    inForce: Object.fromEntries(
      own
        .filter(({ source }) => ['configuration file', 'command line'].includes(source))
        .map(({ name, shown: value }) => [name, shown(name, value)]),
    ),
    alterSystem: Object.fromEntries(
      files.flatMap(({ name, value, file }) =>
        name !== null && file?.endsWith('postgresql.auto.conf') ? [[name, shown(name, value ?? '')]] : [],
      ),
    ),
    pending: own
      .filter((row) => row.isPending || isUnloaded(row, entries.get(row.name)))
      .map(({ name, context }) => {
        const value = entries.get(name)?.value ?? null;
        return { name, value: value === null ? null : shown(name, value), needsRestart: context === 'postmaster' };
      }),
    errors: files
      .filter(isWrong)
      .map(({ file, line, error }) => `${posix.basename(file ?? '')}:${line ?? 0}: ${error}`),
  };
}

function isWaiting(error: string, setting: SettingRow | undefined): boolean {
  return error === NOT_APPLIED && setting?.isPending === true;
}

/** PostgreSQL spells some values in its own way, so a difference counts only in a file that it has not read. */
function isUnloaded(setting: SettingRow, entry: FileRow | undefined): boolean {
  if (!['configuration file', 'default'].includes(setting.source)) return false;
  if (!entry) return setting.source === 'configuration file' && setting.file !== null;
  if (entry.error !== null || (entry.file === setting.file && entry.isNewer !== true)) return false;
  const value = entry.value ?? '';
  const plain = (text: string): string => text.toLowerCase().replaceAll(/\s/g, '');
  // A disabled archive_command shows as "(disabled)".
  return !isSameValue(value, setting) && plain(value) !== plain(setting.shown) && setting.shown !== '(disabled)';
}

/** Takes the digest out of a hidden value, since no other process can compare it. Any other value stays. */
export function dropDigest(value: unknown): unknown {
  return typeof value === 'string' && /^\(hidden \w+\)$/.test(value) ? '(hidden)' : value;
}

function digestOf(value: string): string {
  return value === '' ? '' : digestSecret(value);
}
