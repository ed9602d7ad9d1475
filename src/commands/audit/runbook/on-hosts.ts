import { structuredPatch } from 'diff';
import type { HostFacts, HostFile, HostLine } from '../../../targets/import/hosts/facts.js';
import type { PatchedFiles } from '../patch/patched-files.js';
import type { Replacement } from './copies.js';
import { printLines, words } from './shell.js';

/** Edits of the files that the audit has read on their hosts. */

/** A file on a host with the script of sed that makes its edits. */
interface FileChange {
  file: HostFile;
  script: string[];
  isOfProxy: boolean;
}

/** The edits by file. They show no line that was there before, so no secret either. */
export function changesOnHosts(patched: PatchedFiles, { nodes, proxies }: HostFacts): Replacement[] {
  const changes = new Map<HostFile, FileChange>();
  for (const { path, before, after } of patched.changed()) {
    const proxy = proxies.find((one) => one.path === path);
    const own = nodes.flatMap(({ files }) => files).find((one) => one.path === path);
    const add = (number: number, commands: (at: number) => string[]): void => {
      const line: Pick<HostLine, 'file' | 'number'> | undefined =
        proxy?.lines[number - 1] ?? (own && { file: own, number });
      if (!line) throw new Error(`an edit of line ${number} of ${path}, which no host has`);
      const { file } = line;
      const script = [...(changes.get(file)?.script ?? []), ...commands(line.number)];
      changes.set(file, { file, script, isOfProxy: proxy !== undefined });
    };
    for (const { oldStart, oldLines, lines } of structuredPatch('', '', before, after, '', '', { context: 0 }).hunks) {
      const added = lines.filter((line) => line.startsWith('+')).map((line) => line.slice(1).replaceAll('\\', '\\\\'));
      const isAfter = oldLines === 0 && oldStart > 1;
      add(isAfter ? oldStart - 1 : oldStart, (at) => added.map((text) => `${at}${isAfter ? 'a' : 'i'}\\${text}`));
      for (let number = oldStart; number < oldStart + oldLines; number += 1) add(number, (at) => [`${at}d`]);
    }
  }
  return [...changes.values()].map(replacementOf);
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
