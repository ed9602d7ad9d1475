import { structuredPatch } from 'diff';
import type { HostFacts, HostFile } from '../../../cluster/source/host-facts.js';
import { shellQuoted } from '../../../core/shell.js';
import { localWord, printLines, words } from './shell.js';
import type { ChangedFile } from './site.js';

/** A file that the audit has read on its host is edited there. Any other is patched here, and copied. */

/** The commands that change one file on a host. */
export interface Replacement {
  isOfProxy: boolean;
  /** Whether the file is the audited one, before anything has changed. */
  check: string;
  /** Checks that again, keeps a backup, and writes. It passes over a file that is written already. */
  write: string;
  /** It stops at a file that has changed since, and does nothing without a backup. */
  restore: string;
}

/** `patch -b` has kept the audited file as `<realFile>.<backup>`. Without a host, the file is that of every HAProxy. */
export function copyToHost(
  {
    file,
    realFile = file,
    path,
    host,
    isOfProxy = false,
  }: { file: string; realFile?: string; path: string; host?: string | undefined; isOfProxy?: boolean },
  backup: string,
): Replacement {
  const place = `${host ?? '"$proxy"'} ${shellQuoted(path)}`;
  const read = `on ${host ?? '"$proxy"'} cat ${shellQuoted(path)}`;
  const [audited, patched] = [localWord(`${realFile}.${backup}`), localWord(file)];
  return {
    isOfProxy,
    check: `${read} | diff - ${patched}`,
    // The audit may have run on that very host, whose file `patch` has then changed already.
    write: `{ ${read} | cmp -s - ${patched} || { ${read} | cmp - ${audited} &&\n  replace ${place} cat < ${patched}; }; }`,
    restore: `restore ${place}`,
  };
}

/** A file on a host with the script of sed that makes its edits. */
interface FileChange {
  file: HostFile;
  script: string[];
  isOfProxy: boolean;
}

/** The edits by file. They show no line that was there before, so no secret either. */
export function changesOnHosts(
  changed: readonly ChangedFile[],
  { nodes, proxies }: Pick<HostFacts, 'nodes' | 'proxies'>,
): Replacement[] {
  return changed.map(({ path, before, after }) => {
    const file = [...proxies, ...nodes].flatMap(({ files }) => files).find((one) => one.path === path);
    if (!file) throw new Error(`an edit of ${path}, which no host has`);
    const script: string[] = [];
    for (const { oldStart, oldLines, lines } of structuredPatch('', '', before, after, '', '', { context: 0 }).hunks) {
      const added = lines.filter((line) => line.startsWith('+')).map((line) => line.slice(1).replaceAll('\\', '\\\\'));
      const isAfter = oldLines === 0 && oldStart > 1;
      script.push(...added.map((text) => `${isAfter ? `${oldStart - 1}a` : `${oldStart}i`}\\${text}`));
      for (let number = oldStart; number < oldStart + oldLines; number += 1) script.push(`${number}d`);
    }
    return replacementOf({ file, script, isOfProxy: proxies.some(({ files }) => files.includes(file)) });
  });
}

/** A checksum would tell more than a time, also to someone who guesses the file's passwords. */
export function isUnchanged({ host, ownPath, modifiedS }: HostFile): string {
  return words('prints', String(modifiedS), host.name, 'stat', '-Lc', '%Y', ownPath);
}

/** The script counts lines, so it runs only on the file as it was read. */
function replacementOf({ file, script, isOfProxy }: FileChange): Replacement {
  const place = words(file.host.name, file.ownPath);
  const edit = `${printLines(script)} | replace ${place} ${words('sed', '-f', '-', file.ownPath)}`;
  return {
    isOfProxy,
    check: isUnchanged(file),
    write: `{ replaced ${place} || { ${isUnchanged(file)} &&\n  ${edit}; }; }`,
    restore: `restore ${place}`,
  };
}
