import {
  PARAMETERS,
  parsePgbouncerConfig,
  type PgbouncerConfig,
} from '../config-file.js';
import { UsageError } from '../../../../core/errors.js';
import type { FileLine } from '../../../../core/user-text.js';
import type { JoinedText } from '../../../deployment/host-facts.js';
import { readWithIncludes } from '../../../deployment/includes.js';
import type { PoolerPorts } from '../../haproxy/deployment/servers.js';
import { fillIn, refuseStatements, type Variables } from '../../../deployment/placeholders.js';

/** A pgbouncer.ini of the user, with the files that it includes. */
export interface PgbouncerSource extends PgbouncerConfig {
  /** As it is written. */
  text: string;
  path: string;
  /** Where each line of `text` stands. */
  lines: readonly FileLine[];
  /** With `--ssh`, the name of the host that runs it. */
  host?: string | undefined;
}

const code = 'IMPORT_PGBOUNCER';

/** @throws UsageError */
export async function readPgbouncerSource(path: string, variables: Variables): Promise<PgbouncerSource> {
  const lines = await readWithIncludes(path, { what: 'a pgbouncer.ini', code, include: /^\s*%include\s+(.*\S)/ });
  return sourceOf(lines, path, variables);
}

/** @throws UsageError `IMPORT_PGBOUNCER` for a text without the section [pgbouncer]. */
export function parsePgbouncer(whole: string, path: string, variables: Variables): PgbouncerSource {
  refuseStatements(whole, path, code);
  const lines = whole.split('\n').map((text, index) => ({ path, line: index + 1, text }));
  return sourceOf(lines, path, variables);
}

/** The file of a PgBouncer that runs on a host. @throws as parsePgbouncer */
export function pgbouncerOnHost({ path, lines }: JoinedText): PgbouncerSource {
  const located = lines.map(({ file, number, text }) => ({ path: file.path, line: number, text }));
  return { ...sourceOf(located, located[0]?.path ?? path, {}), host: lines[0]?.file.host.name };
}

export function portsOfPooler({ listens, databases }: PgbouncerConfig): PoolerPorts {
  return { port: listens.port, upstreamPorts: databases.map(({ port }) => port) };
}

function sourceOf(lines: readonly FileLine[], path: string, variables: Variables): PgbouncerSource {
  const text = lines.map((line) => line.text).join('\n');
  const config = parsePgbouncerConfig(fillIn(text, variables));
  if (!config.statements.some(({ section }) => section.trim().toLowerCase() === PARAMETERS))
    throw new UsageError(`${path}:1:1: expected a pgbouncer.ini with a section [pgbouncer], got none`, { code });
  const unread = lines[(config.statements.findLast(({ kind }) => kind === 'include')?.line ?? 0) - 1];
  if (config.databases.length > 0 || !unread) return { ...config, text, path, lines };
  // The databases are in a file that was not found. The twin says so, and takes the most common entry.
  const added = ['[databases]', '* = host=127.0.0.1'].map((line) => ({ ...unread, text: line }));
  return sourceOf([...lines, ...added], path, variables);
}
