import type { Advice } from '../../../core/errors.js';
import { basename } from 'node:path';
import { EnvironmentError } from '../../../core/errors.js';
import type { Repository } from './deployment-tool.js';
import { draftOf, nameOriginal, plainName } from './drafts.js';
import { raiseDoubt, type FileKind, type Found, type Leave } from './file-list.js';
import { hasUsualName, recognise } from './recognise.js';
import { headOf, walk, type Entry } from './walk.js';
import { encodingError } from '../../../core/user-text.js';

export interface Candidate extends Found {
  /** As in `Recognition`. `includer`: it may consist of includes. */
  kind: FileKind | 'stack' | 'part' | 'hba' | 'unit' | 'proxyUnit' | 'postgresConf' | 'includer';
  realPath: string;
  /** As `draftOf` gives it. */
  draft: string | undefined;
}

export interface Survey {
  /** Their texts are only the start of each file. */
  candidates: Candidate[];
  /** The paths of all files. */
  paths: string[];
  files: Repository['files'][number][];
  /** How to get the real files, by the path of a file that stands for them. */
  hints: Map<string, Advice>;
}

const OUR_NAME = /^(patroni[\w-]*\.ya?ml|haproxy\.cfg|pgbouncer\.ini|keepalived\.conf)$/;
const COMPOSE_NAME = /^(docker-)?compose\.ya?ml$/;
/** Windows and macOS leave these in any folder. */
const OF_DESKTOP = /^(desktop\.ini$|\._)/;

/**
 * Looks at each file at these paths. @throws as walk; EnvironmentError `FILE_UNREADABLE` for a file that was named, or
 * that has the name of one of ours.
 */
export function survey(paths: readonly string[], leave: Leave): Survey {
  const entries = walk(paths, leave);
  const found: Survey = { candidates: [], paths: entries.map(({ path }) => path), files: [], hints: new Map() };
  const unknown: string[] = [];
  const binary: Entry[] = [];
  for (const entry of entries) {
    const { path, isNamed } = entry;
    const [name, head] = [plainName(path), headOf(path)];
    if ('error' in head) {
      if (isNamed || OUR_NAME.test(basename(path)))
        throw new EnvironmentError(`cannot read ${path}: ${head.error}`, { code: 'FILE_UNREADABLE' });
      if (hasUsualName(name)) leave(entry, `it cannot be read (${head.error})`);
      continue;
    }
    if (head.isBinary) {
      if (isNamed || (hasUsualName(name) && !OF_DESKTOP.test(name))) binary.push(entry);
      continue;
    }
    const { text } = head;
    found.files.push({ ...entry, text: /\.ya?ml$/.test(name) ? text : '' });
    const what =
      recognise(name, text) ??
      (name.endsWith('.conf') && /^[ \t]*include\w*\s[^;\n]*$/m.test(text) ? { kind: 'includer' as const } : {});
    if ('kind' in what) found.candidates.push({ ...entry, text, kind: what.kind, draft: draftOf({ ...entry, text }) });
    else if ('why' in what) {
      const isExample = what.doubt?.affects === 'way' && draftOf({ ...entry, text }) === 'an example';
      leave(entry, what.why, isExample ? undefined : what.doubt);
      if (what.advice) found.hints.set(path, what.advice);
    } else if (hasUsualName(name)) unknown.push(path);
  }
  const { candidates } = found;
  for (const file of candidates)
    if (candidates.some((other) => other !== file && other.path === nameOriginal(file.path))) file.draft ??= 'a backup';
  // The files of several hosts often differ only in a number.
  const blur = (path: string): string => path.replaceAll(/\d+/g, '0');
  const kinds = new Map(
    candidates.filter(({ kind }) => kind !== 'envFile').map(({ path, kind }) => [blur(path), kind]),
  );
  for (const { path, isNamed } of binary) {
    if (isNamed || OUR_NAME.test(basename(path)) || COMPOSE_NAME.test(basename(path)) || kinds.has(blur(path)))
      throw encodingError({ path, what: 'a configuration', before: '' }, 'UTF-16');
    leave({ path }, 'it has NUL bytes, as in UTF-16, and only UTF-8 is read', { affects: 'cluster' });
  }
  for (const path of unknown) {
    const kind = kinds.get(blur(path));
    if (kind ?? /^(patroni|haproxy|pgbouncer|keepalived|etcd|vip)(?![a-z])/.test(basename(path)))
      leave({ path }, 'it has none of the settings that its name suggests', kind && raiseDoubt(kind));
  }
  return found;
}
