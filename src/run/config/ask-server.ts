import type { ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import { RECOVERY_PARAMETER } from '../../cluster/components/patroni/parameters.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { maskParameter } from '../../cluster/components/patroni/secret-settings.js';
import { parseBoolean, scalarText, sectionOf, type Mapping } from '../../cluster/components/patroni/values.js';
import type { Session } from '../../scenario/workload/session.js';
import { askParameters, parameterProblem } from './pass-through-settings.js';

/** What one PostgreSQL has made of a changed setting. A setting that is in force there has no entry. */
export interface Unapplied {
  /** `not-yet` may pass by itself, and `never` does not. */
  state: 'pending-restart' | 'not-yet' | 'never';
  /** For `pending-restart` the name of the parameter, else the reason. */
  text: string;
}

/** The last line for each parameter in the configuration files, which is the one that counts. */
const WRITTEN = `SELECT DISTINCT ON (lower(f.name)) lower(f.name) AS name, f.setting, f.sourcefile, f.error, s.source
  FROM pg_file_settings f LEFT JOIN pg_settings s ON lower(s.name) = lower(f.name)
  ORDER BY lower(f.name), f.seqno DESC`;

interface Written {
  name: string;
  setting: string;
  sourcefile: string;
  error: string | null;
  source: string | null;
}

/** Such a value is that of our own session or role, and says nothing of other sessions. */
const OF_SESSION = ['client', 'session', 'user', 'database user'];

const RULES = `SELECT pg_read_file(path) AS text, (pg_stat_file(path)).modification <= pg_conf_load_time() AS loaded
  FROM current_setting($1) AS path`;
const RULE_FILES = [
  { key: 'pg_hba', parameter: 'hba_file', view: 'pg_hba_file_rules' },
  { key: 'pg_ident', parameter: 'ident_file', view: 'pg_ident_file_mappings' },
];

/** Asks a superuser's session for the parameters, recovery settings and rules of a changed section `postgresql`. */
export async function askServer(session: Session, changed: ConfigPatch): Promise<Unapplied[]> {
  const [state] = await ask<{ replica: boolean }>(session, 'SELECT pg_is_in_recovery() AS replica');
  // Patroni gives recovery parameters to replicas only.
  const wanted = Object.entries({
    ...(state?.replica && sectionOf(changed['recovery_conf'])),
    ...sectionOf(changed['parameters']),
  }).filter(([name]) => state?.replica || !RECOVERY_PARAMETER.test(name));
  const found = wanted.length === 0 ? [] : await unappliedParameters(session, Object.fromEntries(wanted));
  for (const file of RULE_FILES) {
    const rules = changed[file.key];
    if (Array.isArray(rules)) found.push(...(await unappliedRules(session, file, rules)));
  }
  return found;
}

/** A node's patroni.yml, which its PostgreSQL can read; undefined if it cannot. */
export async function readOwnFile(session: Session, path: string): Promise<Mapping | undefined> {
  const [row] = await ask<{ text: string }>(session, 'SELECT pg_read_file($1) AS text', path).catch(() => []);
  const file = row && tryPyYaml(row.text);
  return file && sectionOf(file.value);
}

function ask<Row extends object>(session: Session, text: string, ...values: string[]): Promise<Row[]> {
  return session.query<Row>({ name: '', text, values });
}

async function unappliedParameters(session: Session, wanted: Mapping): Promise<Unapplied[]> {
  const rows = await askParameters(session, Object.keys(wanted));
  const lines = await ask<Written>(session, WRITTEN);
  return rows.flatMap((row): Unapplied[] => {
    const { name, pending } = row;
    const line = lines.find((one) => one.name === name.toLowerCase());
    const isAltered = line?.sourcefile.endsWith('postgresql.auto.conf') === true;
    const shown = maskParameter(name, line?.setting ?? '');
    const altered = { state: 'never', text: `ALTER SYSTEM overrides ${name} (${shown})` } as const;
    const restart = { state: 'pending-restart', text: name } as const;
    if (wanted[name] === null) return isAltered ? [altered] : pending === true ? [restart] : [];
    const value = scalarText(wanted[name]);
    const isWritten = line !== undefined && isSameText(line.setting, value);
    const [problem] = parameterProblem(row, value);
    if (problem === undefined) return [];
    if (isWritten && pending === true) return [restart];
    if (isWritten && line.error === null && OF_SESSION.includes(line.source ?? '')) return [];
    if (isAltered && !isWritten) return [altered];
    if (isWritten && line.source === 'database') return [{ state: 'never', text: `ALTER DATABASE overrides ${name}` }];
    const written = line ? `Patroni has written ${shown}` : 'Patroni has not written it';
    const why = isWritten ? line.error : `${written}, see its log`;
    return [{ state: 'not-yet', text: why === null ? problem : `${problem} (${why})` }];
  });
}

function isSameText(written: string, wanted: string): boolean {
  return written === wanted || (parseBoolean(written) !== undefined && parseBoolean(written) === parseBoolean(wanted));
}

async function unappliedRules(
  session: Session,
  { key, parameter, view }: (typeof RULE_FILES)[number],
  rules: readonly unknown[],
): Promise<Unapplied[]> {
  const [file] = await ask<{ text: string; loaded: boolean }>(session, RULES, parameter);
  if (!file || rulesIn(file.text) !== rulesIn(rules.map(scalarText).join('\n')))
    return [{ state: 'not-yet', text: `the file that ${parameter} names has other rules than ${key}` }];
  // PostgreSQL has the view of pg_ident.conf since 15.
  const [known] = await ask<{ view: string | null }>(session, 'SELECT to_regclass($1) AS view', view);
  const [wrong] = known?.view
    ? await ask<{ line_number: number; error: string }>(session, `SELECT * FROM ${view} WHERE error IS NOT NULL`)
    : [];
  if (wrong) {
    const line = file.text.split('\n')[wrong.line_number - 1];
    return [{ state: 'never', text: `PostgreSQL keeps its old ${key}, because of "${line}": ${wrong.error}` }];
  }
  return file.loaded ? [] : [{ state: 'not-yet', text: `PostgreSQL has not reloaded ${key}` }];
}

function rulesIn(text: string): string {
  const lines = text.split('\n').map((line) => line.trim());
  return lines.filter((line) => line !== '' && !line.startsWith('#')).join('\n');
}
