import { readdir, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf, UsageError } from '../../../core/errors.js';
import { nearestTo } from '../../../core/nearest-path.js';
import { readProgramFile } from '../../../core/user-text.js';
import { envFilesOfHosts } from '../../../cluster/source/env-file.js';
import type { LooseFiles } from '../../program-kind.js';
import type { Launch, SourceFile } from '../../../cluster/source/source.js';
import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import { boundPorts, intendedListeners } from '../../../cluster/components/haproxy/listeners.js';
import { joinedText, type HaproxyText } from './files.js';

const INVALID = { code: 'IMPORT_HAPROXY' };
/** A file that is too broken to show a port for databases may still have these. */
const OF_DATABASE = /\b(543\d|643\d|8008)\b|postgres|patroni|pgsql/i;

/** The values of `--haproxy` are parts of one configuration, unless no single HAProxy could read them together. */
export async function collectHaproxy({ paths, envFiles, fileSystem }: LooseFiles): Promise<Launch[]> {
  const groups = [];
  for (const list of paths.filter((one) => typeof one !== 'string')) groups.push(await readParts(list));
  const loose = await readParts(paths.filter((one) => typeof one === 'string'));
  const claims = loose.flatMap(listClaims).filter((claim) => claim !== 'global');
  const apart = new Set(claims).size < claims.length ? groupHaproxyFiles(loose) : [];
  // A part that repeats another part is a mistake in one configuration.
  const areWhole = new Set(apart.map(([main]) => main && rank(main) === 2)).size === 1;
  if (loose.length > 0) groups.push(...(areWhole ? apart : [loose]));
  const byHost = envFilesOfHosts(groups, envFiles);
  return groups.map((parts, index) => ({
    program: 'haproxy',
    files: parts.flatMap(({ files }) => files),
    env: (byHost?.[index] ?? envFiles).flat(),
    fileSystem,
  }));
}

/** Sorts files into the HAProxies that read them: each haproxy.cfg with its conf.d. */
export function groupHaproxyFiles<File extends SourceFile>(files: readonly File[]): File[][] {
  const groups: File[][] = [];
  for (const file of files.toSorted((a, b) => rank(a) - rank(b))) {
    const own = listClaims(file);
    const fitting = nearestTo(file.path, groups, (group) => group).filter(
      (group) =>
        !group.flatMap(listClaims).some((claim) => own.includes(claim)) &&
        // A file with defaults of its own is whole, unless it lies in or below the folder of the other.
        (rank(file) === 2 || file.path.startsWith(group[0]?.path.replace(/[^/\\]*$/, '') ?? '')),
    );
    for (const group of fitting) group.push(file);
    if (fitting.length === 0) groups.push([file]);
  }
  return groups;
}

/** Whether the files of an HAProxy have a port for PostgreSQL, even a broken one. */
export function servesDatabase(files: readonly SourceFile[]): boolean {
  const text = joinedText({ files });
  return OF_DATABASE.test(text.replaceAll(/#.*/g, '')) || intendedListeners(sectionsOf(text), []) !== null;
}

/** 0 for a main file, 1 for one with its own defaults, 2 for a mere part. */
function rank({ text }: SourceFile): number {
  return /^[ \t]*global\b/m.test(text) ? 0 : /^[ \t]*defaults\b/m.test(text) ? 1 : 2;
}

/** Returns what one HAProxy has only once: its sections, and the ports of a file that could be whole. */
function listClaims(file: SourceFile): string[] {
  const sections = sectionsOf(file.text).filter(({ kind }) => /^(global|listen|frontend|backend)$/.test(kind));
  const ports = rank(file) < 2 ? sections.flatMap(boundPorts).map(String) : [];
  return [...new Set([...sections.map(({ kind, name }) => `${kind} ${name}`.trim()), ...ports])];
}

/** Reads each path as `haproxy -f` does. A file that is named twice is read once. @throws UsageError */
async function readParts(paths: readonly string[]): Promise<(SourceFile & { files: HaproxyText[] })[]> {
  const [parts, seen] = [[], new Set()] as [HaproxyText[][], Set<string>];
  for (const path of paths) {
    const files = [];
    for (const file of await listFiles(path)) {
      // A pipe has no real path.
      const key = await realpath(file.path).catch(() => file.path);
      if (!seen.has(key)) files.push({ ...file, ...(await readProgramFile(file.path, 'a haproxy.cfg')) });
      seen.add(key);
    }
    parts.push(files);
  }
  if (paths.length > 0 && seen.size === 0)
    throw new UsageError(`expected a haproxy.cfg, got ${paths.join(', ')}, which has no file *.cfg`, INVALID);
  return parts.flatMap((files) => (files[0] ? { path: files[0].path, text: joinedText({ files }), files } : []));
}

async function listFiles(path: string): Promise<Omit<HaproxyText, 'text'>[]> {
  const isFolder = async (one: string): Promise<boolean> => (await stat(one).catch(() => null))?.isDirectory() ?? false;
  if (!(await isFolder(path))) return [{ path }];
  const names = await readdir(path).catch((error: unknown) => {
    throw new UsageError(`cannot read the folder ${path}: ${messageOf(error)}`, { ...INVALID, cause: error });
  });
  const files = [];
  for (const name of names.filter((one) => /^[^.].*\.cfg$/s.test(one)).toSorted())
    if (!(await isFolder(join(path, name)))) files.push({ path: join(path, name), folder: path });
  return files;
}
