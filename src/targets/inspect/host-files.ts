import { posix } from 'node:path';
import type { HostAccess, HostFile, HostLine, Notes } from '../../cluster/source/host-facts.js';
import type { FileSystem } from '../../cluster/source/source.js';
import { timeout } from '../../core/timeouts.js';
import type { Host } from './connect.js';
import type { HostProgram } from './survey.js';
import { describeFailure, failWith } from '../../core/command-failure.js';

/** The host was reached, but could not tell this. It becomes the reason of an assumption. */
export class Unread extends Error {}

/** A line that stands for other files. A directory stands for its files with one of `endings`. */
export interface Include {
  path: string;
  endings?: string[];
  isOptional?: boolean;
}

const MOST_BYTES = 1024 ** 2;

const SHOW_FILES = `
show() { echo "$(stat -Lc %Y -- "$1") $(printf %s "$1" | base64 -w0) $(head -c ${MOST_BYTES + 1} -- "$1" | base64 -w0)"; }
path=$1; shift
if [ -d "$path" ]; then
  for ending; do for file in "$path"/*"$ending"; do [ ! -f "$file" ] || show "$file"; done; done
elif [ -f "$path" ] && [ -r "$path" ]; then show "$path"
else ${failWith('cannot read $path')}; fi`;
/** The shell expands the glob, and splits no name at its spaces. */
const LIST_FILES = 'IFS=; for file in $1; do [ ! -f "$file" ] || echo "$file"; done';

export function accessTo({ name, ref, login }: Host): HostAccess {
  const config = ref.via === 'ssh' && ref.config !== undefined ? ['-F', ref.config] : [];
  return { name, ssh: [...config, ref.id], isRoot: login.isRoot };
}

/** The output of a command that only reads. A program that a process has named runs as that one's user. @throws Unread */
export async function ask(
  host: Host,
  argv: readonly string[],
  options: { user?: string; environment?: Record<string, string> } = {},
): Promise<string> {
  const result = await host.remote.exec(argv, { ...options, timeoutMs: timeout('step') });
  if (result.exitCode === 0) return result.stdout;
  throw new Unread(`${host.name}: ${describeFailure(result, argv)}`);
}

/** Undefined where the host cannot tell; the reason is then kept for the assumption about `subject`. */
export async function orAssume<T>(subject: string, notes: Notes, reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof Unread)) throw error;
    addReason(subject, error.message, notes);
    return undefined;
  }
}

/** In a fixed order, whichever host answers first: a resumed audit compares its twin's text. */
export function addReason(subject: string, reason: string, { reasons }: Notes): void {
  reasons.set(subject, [...new Set([...(reasons.get(subject)?.split('; ') ?? []), reason])].toSorted().join('; '));
}

/** A file, or those of a directory in the order of their names. @throws Unread */
export async function readFiles(host: Host, { path, endings = [], isOptional }: Include): Promise<HostFile[]> {
  if (host.lacksShell) return [toHostFile(host, path, await ask(host, ['cat', '--', path]), 0)];
  const script = isOptional ? `[ -e "$1" ] || exit 0${SHOW_FILES}` : SHOW_FILES;
  const rows = (await ask(host, ['sh', '-c', script, 'sh', path, ...endings])).split('\n').filter(Boolean);
  const files = rows.map((row): HostFile => {
    const [modified, name = '', content = ''] = row.split(' ');
    const [ownPath, bytes] = [Buffer.from(name, 'base64').toString(), Buffer.from(content, 'base64')];
    if (!ownPath.startsWith(path)) throw new Unread(`${host.name}: its answer for ${path} was not understood`);
    return toHostFile(host, ownPath, bytes.toString(), Number(modified));
  });
  return files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}

function toHostFile(host: Host, ownPath: string, content: string, modifiedS: number): HostFile {
  const label = `${host.label ?? host.name}:${ownPath}`;
  if (Buffer.byteLength(content) > MOST_BYTES) throw new Unread(`${label} is larger than 1 MiB`);
  const text = content.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
  return { path: label, label, ownPath, text, host: accessTo(host), modifiedS, isEnclosed: host.label !== undefined };
}

/**
 * The files of a host. Each answer is kept, so a reader expands its includes once while the host is connected.
 * @param directory Where relative paths start; by default beside the file that has them.
 */
export function openHostFiles(host: Host, directory?: string): FileSystem & { files: HostFile[] } {
  const [answers, files] = [new Map<string, HostFile[]>(), [] as HostFile[]];
  const read = async (pattern: string): Promise<HostFile[]> => {
    const paths = /[*?[]/.test(pattern)
      ? (await ask(host, ['sh', '-c', LIST_FILES, 'sh', pattern])).split('\n')
      : [pattern];
    const found: HostFile[] = [];
    for (const path of paths.filter(Boolean).toSorted())
      found.push(...(await readFiles(host, { path, isOptional: true })));
    answers.set(pattern, found);
    files.push(...found);
    return found;
  };
  return {
    files,
    find: async (written, { deployedAt = '/' }) => {
      const pattern = posix.resolve(directory ?? posix.dirname(deployedAt), written);
      return (answers.get(pattern) ?? (await read(pattern))).map((file) => ({ ...file, deployedAt: file.ownPath }));
    },
  };
}

/** Returns the lines of these files. @throws Unread */
export async function readLines(host: Host, source: Include): Promise<HostLine[]> {
  return (await readFiles(host, source)).flatMap((file) =>
    file.text
      .replace(/\n$/, '')
      .split('\n')
      .map((text, index) => ({ file, number: index + 1, text })),
  );
}

/** A path of a command line, as that process finds it. */
export function pathFor({ directory }: HostProgram, path: string): string {
  return posix.resolve(directory || '/', path);
}

/** Notes the files that are newer than the process that has read them. Both times are whole seconds. */
export function noteChanged(files: readonly HostFile[], program: string, startedAtMs: number, notes: Notes): void {
  for (const { path } of new Set(files.filter(({ modifiedS }) => modifiedS > startedAtMs / 1000 + 1))) {
    const why = `assumed: in force; it changed after ${program} started, and is possibly not in force before a reload`;
    notes.changes.push({ at: path, was: 'the whole file', why, kind: 'default' });
  }
}
