import { basename, resolve } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { readProgramText, type FileLine } from '../../../core/user-text.js';
import { findHostEnv, variablesOf } from '../../../cluster/source/env-file.js';
import { expandIncludes } from '../../../cluster/source/includes.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import { fillIn } from '../../../cluster/source/placeholders.js';
import type { LooseFiles } from '../../program-kind.js';
import type { Launch, SourceFile } from '../../../cluster/source/source.js';
import { isUnit } from '../../systemd-unit.js';
import type { PoolerPorts } from '../../../cluster/components/haproxy/source/choice.js';
import {
  PARAMETERS,
  parsePgbouncerConfig,
  type PgbouncerConfig,
} from '../../../cluster/components/pgbouncer/config-file.js';

/** A pgbouncer.ini of the user, with the files that it includes. */
export interface PgbouncerSource extends PgbouncerConfig {
  launch: Launch;
  /** As it is written. */
  text: string;
  /** Where each line of `text` stands. */
  lines: readonly FileLine[];
}

const code = 'IMPORT_PGBOUNCER';
const INCLUDES = { code, include: /^[ \t]*%include[ \t]+(.*\S)/ };

/** Returns a launch for each file that no other one includes. @throws UsageError */
export async function collectPgbouncer({ paths, envFiles, fileSystem }: LooseFiles): Promise<Launch[]> {
  const [files, included] = [[] as SourceFile[], new Set<string>()];
  for (const path of new Set(paths.flat())) {
    const file = { path, text: await readProgramText(path, 'a pgbouncer.ini', { keepsMark: true }) };
    files.push(file);
    for (const line of await expandIncludes(file, fileSystem, INCLUDES))
      if (line.file !== file) included.add(resolve(line.path));
  }
  return files
    .filter(({ path }) => !included.has(resolve(path)))
    .map((file, index, all) => ({
      program: 'pgbouncer',
      files: [file],
      env: findHostEnv(all, index, envFiles),
      fileSystem,
    }));
}

const parsedLaunches = new WeakMap<Launch, PgbouncerSource>();

/** Undefined for a launch without a file. @throws UsageError for a file without the section [pgbouncer]. */
export async function parsePgbouncerLaunch(launch: Launch): Promise<PgbouncerSource | undefined> {
  const files = launch.files.filter(({ text }) => launch.host === undefined || !isUnit(text));
  const file =
    files.find(({ deployedAt }) => launch.args?.some(({ text }) => text === deployedAt)) ??
    files.find(({ text }) => text.includes(`[${PARAMETERS}]`)) ??
    files[0];
  if (!file) return undefined;
  const parsed =
    parsedLaunches.get(launch) ?? parseLines(await expandIncludes(file, launch.fileSystem, INCLUDES), launch);
  if (!parsed.statements.some(({ section }) => section.trim().toLowerCase() === PARAMETERS))
    throw new UsageError(`${file.path}:1:1: expected a pgbouncer.ini with a section [pgbouncer], got none`, { code });
  parsedLaunches.set(launch, parsed);
  return parsed;
}

function parseLines(lines: readonly FileLine[], launch: Launch): PgbouncerSource {
  const text = lines.map((line) => line.text).join('\n');
  // An unknown name may be any name, and an unknown line is like a file that was not found.
  const filled = fillIn(text, variablesOf(launch.env))
    .replaceAll(/^[ \t]*([\w.-]*(?:\{\{[^'\n]*?\}\}|\$\{?\w+\}?)[\w.-]*)(?=[ \t]*=.*=)/gm, "'$1'")
    .replaceAll(/^[ \t]*(?:\{\{|\$[{\w]).*/gm, '%include (a placeholder)');
  const config = parsePgbouncerConfig(filled);
  const unread = lines[(config.statements.findLast(({ kind }) => kind === 'include')?.line ?? 0) - 1];
  if (config.databases.length > 0 || !unread) return { ...config, launch, text, lines };
  // The databases are in a file that was not found. The twin says so, and takes the most common entry.
  const added = ['[databases]', '* = host=127.0.0.1'].map((line) => ({ ...unread, text: line }));
  return parseLines([...lines, ...added], launch);
}

export function portsOfPooler({ listens, databases }: PgbouncerConfig): PoolerPorts {
  return { port: listens.port, upstreamPorts: databases.map(({ port }) => port) };
}

/** Returns the user's line for a line of the whole text. */
export function locateStatement({ lines }: Pick<PgbouncerSource, 'lines'>, number: number): SourceLine {
  const { path = '', line = 1 } = lines[number - 1] ?? {};
  return { path, line };
}

/** "pgbouncer.ini:4", or "db1:/etc/pgbouncer.ini:4" */
export function formatPlace(source: Pick<PgbouncerSource, 'lines'>, number: number): string {
  const { path, line } = locateStatement(source, number);
  return `${/^[^/]*:/.test(path) ? path : basename(path)}:${line}`;
}
