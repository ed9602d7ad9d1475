import { posix } from 'node:path';
import { parseBoolean, scalarText } from '../components/patroni/values.js';
import type { Commits, CommitSetting } from '../topology/commits.js';
import type { Query } from './queries.js';
import type { StateReading } from './reading.js';

/** The values of synchronous_commit that are in force on a running cluster, whatever its files say. */

const OF_SESSION = `SELECT setting AS value, source, sourcefile AS file FROM pg_settings WHERE name = 'synchronous_commit'`;

const OF_LOGINS = `SELECT split_part(entry, '=', 2) AS value, rolname AS role, datname AS database
  FROM pg_db_role_setting s LEFT JOIN pg_roles r ON r.oid = s.setrole LEFT JOIN pg_database d ON d.oid = s.setdatabase,
  unnest(s.setconfig) entry WHERE lower(split_part(entry, '=', 1)) = 'synchronous_commit' ORDER BY 2, 3`;

/** Stands for `ALTER ROLE ALL`. No role can have an empty name. */
export const ALL_ROLES = '';

const SERVER_SOURCES = ['default', 'configuration file', 'command line'];

/** Whether a commit waits for a synchronous standby with this value of synchronous_commit, or without any. */
export function waitsForStandby(value: unknown): boolean {
  return parseBoolean(value) !== false && scalarText(value).toLowerCase() !== 'local';
}

/**
 * Returns the settings of a server, its roles and its databases with which commits skip the standby.
 * @throws Error if there is none, but the session's own setting hides that of the server.
 */
export async function readSkippingCommits(query: Query): Promise<CommitSetting[]> {
  const [own] = await query<{ value: string; source: string; file: string | null }>(OF_SESSION);
  const ofLogins = await query<{ value: string; role: string | null; database: string | null }>(OF_LOGINS);
  const ofServer = own && SERVER_SOURCES.includes(own.source) ? own : undefined;
  const skipping = [
    ...(ofServer ? [{ value: ofServer.value, ...(ofServer.file && { file: posix.basename(ofServer.file) }) }] : []),
    ...ofLogins.map(({ value, role, database }) => ({
      value,
      ...(database ? { database, ...(role && { role }) } : { role: role ?? ALL_ROLES }),
    })),
  ].filter(({ value }) => !waitsForStandby(value));
  if (!ofServer && skipping.length === 0) throw new Error("this login's own synchronous_commit hides the server's");
  return skipping;
}

export function summarizeCommits({ members }: Pick<StateReading, 'members'>): Commits {
  return {
    skipping: members.flatMap(({ name, commits = [] }) => commits.map((one) => ({ member: name, ...one }))),
    unread: members.flatMap(({ name, commits }) => (commits ? [] : name)),
  };
}

/** Whether commits wait for a standby; undefined if that depends on a member that has not told. */
export function judgeCommits(commits: Commits | undefined): boolean | undefined {
  if (commits && commits.skipping.length > 0) return false;
  return commits?.unread.length === 0 ? true : undefined;
}

/** Whether Patroni's configuration cannot overrule a setting, since it was made with SQL. */
export function isSetBySql({ file, role, database }: CommitSetting): boolean {
  return file === 'postgresql.auto.conf' || (role ?? database) !== undefined;
}
