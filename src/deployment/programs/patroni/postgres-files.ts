import { posix } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { decidedText } from '../../../cluster/source/addresses.js';
import { expandIncludes, type IncludedLine } from '../../../cluster/source/includes.js';
import { Section, type Findings, type Place } from '../../../cluster/source/section.js';
import type { FileSystem, Launch, SourceFile } from '../../../cluster/source/source.js';
import { acceptedParameters } from '../../../cluster/components/patroni/parameters.js';
import { scalarText, type Mapping } from '../../../cluster/components/patroni/values.js';
import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';
import { INVALID } from '../../../cluster/components/patroni/source/source.js';

/** The files of PostgreSQL that Patroni does not write. `postgresql` is that section of a node, over the dynamic one. */

const INCLUDE = /^\s*include(?:_if_exists|_dir)?[\s=]+["']?((?<=["'])[^"']+|[^\s"'#]+)/i;
/** As in PostgreSQL's guc-file.l. */
const ASSIGNMENT = /^\s*([\w.]+)\b\s*(?:=\s*)?(?:'((?:[^'\\]|\\.|'')*)'|([^\s'#=]+))\s*(?:#.*)?$/s;

/** Parses a line of a postgresql.conf. The name comes in lower case. */
export function parseAssignment(line: string): { name: string; value: string } | undefined {
  const [, name, quoted, plain = ''] = ASSIGNMENT.exec(line) ?? [];
  if (name === undefined) return undefined;
  return { name: name.toLowerCase(), value: quoted?.replaceAll(/['\\](['\\])/g, '$1') ?? plain };
}

/** Returns the lines of a postgresql.conf or pg_hba.conf with its includes. One that may exist but is not found stays. */
export async function expandPostgresFile(
  file: SourceFile,
  { fileSystem, host }: Pick<Launch, 'fileSystem' | 'host'>,
): Promise<IncludedLine[]> {
  const find: FileSystem['find'] = async (path, from) => {
    const files = await fileSystem.find(path, from);
    return files.length > 0 ? files : fileSystem.find(`${path}/*.conf`, from);
  };
  const lines = await expandIncludes(file, { find }, { ...INVALID, include: INCLUDE });
  return lines.filter(({ text }) => !(host && /^\s*include_/i.test(text)));
}

/** Joins each line of a pg_hba.conf that ends with a backslash to the next. */
export function joinContinued(lines: readonly IncludedLine[]): IncludedLine[] {
  const joined: IncludedLine[] = [];
  for (const line of lines) {
    const last = joined.at(-1);
    if (last?.file === line.file && last.text.endsWith('\\')) last.text = last.text.slice(0, -1) + line.text;
    else joined.push({ ...line });
  }
  return joined;
}

/** Returns the lines of the first of `files`, or else of the file at `path`. A template or a closed file has none. */
async function readLines(
  launch: Launch,
  path: string | undefined,
  files: readonly SourceFile[] = [],
): Promise<IncludedLine[] | undefined> {
  const from = launch.files.at(-1) ?? { path: '.', text: '' };
  try {
    const [file] = files.length > 0 || path === undefined ? files : await launch.fileSystem.find(path, from);
    return file && (await expandPostgresFile(file, launch));
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

function resolvePath({ host }: Launch, postgresql: Mapping, name: string): string | undefined {
  const directory = scalarText(postgresql['config_dir'] ?? postgresql['data_dir']);
  return decidedText(host && !name.startsWith('/') ? posix.join(directory, name) : name);
}

/** Returns a launch's pg_hba.conf. Empty: it has one that we cannot read, or that only a script could put in force. */
export async function readHbaFile(launch: Launch, postgresql: Mapping): Promise<IncludedLine[] | undefined> {
  const named = scalarText(acceptedParameters(postgresql['parameters'], 'local')['hba_file']);
  const path = named || launch.host ? resolvePath(launch, postgresql, named || 'pg_hba.conf') : undefined;
  const given = launch.files.filter((file) => classifyFile(file) === 'hba');
  const fitting = given.filter(({ deployedAt = path }) => deployedAt === (path ?? deployedAt));
  const lines = await readLines(launch, path, fitting.toReversed());
  return lines || given.length > 0 ? joinContinued(lines ?? []) : undefined;
}

/** Returns a section with the `parameters` of `custom_conf`; undefined unless every line of it is known. */
export async function readCustomConf(
  launch: Launch,
  postgresql: Mapping,
  findings: Findings,
): Promise<Section | undefined> {
  const named = scalarText(postgresql['custom_conf']);
  const lines = named ? await readLines(launch, resolvePath(launch, postgresql, named)) : undefined;
  if (!lines?.[0]) return undefined;
  const [first, found] = [lines[0], new Map<string, IncludedLine>()];
  for (const line of lines.filter(({ text }) => !/^\s*(#|$)/.test(text))) {
    const setting = parseAssignment(line.text);
    if (!setting || INCLUDE.test(line.text)) return undefined;
    found.set(setting.name, { ...line, text: setting.value });
  }
  const locate = (keys: readonly string[]): Place => {
    const { path, line } = found.get(keys.at(-1) ?? '') ?? first;
    return { ...findings.locate({ path, text: '' }, line), isRendered: true };
  };
  const parameters = Object.fromEntries([...found].map(([name, { text }]) => [name, text]));
  return new Section({ parameters }, locate, findings, ['postgresql']);
}
