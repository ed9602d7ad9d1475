import { structuredPatch } from 'diff';
import { shellQuoted } from '../../../core/shell.js';
import type { HostAccess, HostFacts, HostFile, HostLine, NodeFacts } from '../../../targets/import/hosts/facts.js';
import type { PatchedFiles } from '../patch/patched-files.js';

/** Commands that a person pastes on the machine of the audit. Each reaches its host by `ssh`. */

/** Without `hasInput`, ssh must not swallow the lines that are pasted after it. */
export function onHost({ ssh, isRoot }: HostAccess, words: readonly string[], hasInput = false): string {
  const command = [...(isRoot ? [] : ['sudo', '-n']), ...words].map(shellQuoted).join(' ');
  const quoted = /["$`\\!]/.test(command) ? shellQuoted(command) : `"${command}"`;
  const start = ['ssh', ...(hasInput ? [] : ['-n']), ...ssh].map(shellQuoted).join(' ');
  return `${start} ${command.includes("'") ? quoted : command}`;
}

/** Of Patroni's variables it gets only the paths of certificates, since others may be secrets. */
export function patronictlOn(
  { host, user, patronictl, env }: NodeFacts,
  words: readonly string[],
  prefix: readonly string[] = [],
): string {
  const paths = env.flatMap(({ name, value }) =>
    /_(CACERT|CERT|KEY|(CA|CERT|KEY)FILE)$/.test(name) && value.startsWith('/') ? `${name}=${value}` : [],
  );
  const start = [...(paths.length > 0 ? ['env', ...paths] : []), ...prefix];
  return onHost(host, ['runuser', '-u', user, '--', ...start, ...patronictl, ...words]);
}

export function printLines(lines: readonly string[]): string {
  return `printf '%s\\n' ${lines.map(shellQuoted).join(' ')}`;
}

/** A file on a host with the script of sed that makes its edits. */
export interface FileChange {
  file: HostFile;
  script: string[];
  isOfProxy: boolean;
}

/** The edits by file. They show no line that was there before, so no secret either. */
export function changesOnHosts(patched: PatchedFiles, { nodes, proxies }: HostFacts): FileChange[] {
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
  return [...changes.values()];
}

/** The script counts lines, so it runs only on the file as it was read. */
export function editCommand({ file: { host, ownPath, modifiedS }, script }: FileChange, backup: string): string {
  const isUnchanged = `${onHost(host, ['stat', '-Lc', '%Y', ownPath])} | grep -x ${modifiedS}`;
  const edit = onHost(host, ['sed', '-i', '--follow-symlinks', '-f', '-', ownPath], true);
  const keep = onHost(host, ['cp', '-p', ownPath, `${ownPath}.${backup}`]);
  return `${isUnchanged} && ${keep} && ${printLines(script)} | ${edit}`;
}

/** Only an edit leaves a backup, so this changes nothing where none was made. */
export function restoreOnHost({ file: { host, ownPath } }: FileChange, backup: string): string {
  const kept = `${ownPath}.${backup}`;
  return `${onHost(host, ['cp', '-p', kept, ownPath])} && ${onHost(host, ['rm', kept])}`;
}
