import { sectionsOf, tokensOf } from '../../../cluster/components/haproxy/config-file.js';
import { intendedListeners } from '../../../cluster/components/haproxy/listeners.js';
import { nearestTo } from '../../../core/nearest-path.js';
import { linesOf, type Instance } from './copies.js';
import type { Found, Leave } from './file-list.js';

/** A file that is too broken to show a port for databases may still have these. */
const OF_DATABASE = /\b(543\d|643\d|8008)\b|postgres|patroni|pgsql/i;
/** Lines that each host has to itself, and that do not change where a session goes. */
const OF_HOST = /^(node|description|localpeer|log|log-send-hostname|stats)$/;

/** Sorts files into the HAProxies that read them: a haproxy.cfg with its conf.d. Those of other services are left. */
export function haproxyInstances(files: readonly Found[], leave: Leave): Instance[] {
  const rank = (file: Found): number =>
    headersOf(file).includes('global') ? 0 : /^\s*defaults\b/m.test(file.text) ? 1 : 2;
  const groups: Found[][] = [];
  for (const file of files.toSorted((a, b) => rank(a) - rank(b))) {
    const own = headersOf(file);
    const fitting = nearestTo(file.path, groups, (group) => group).filter(
      (group) =>
        !group.flatMap(headersOf).some((header) => own.includes(header)) &&
        // One with defaults of its own is whole, unless it lies in or below the folder of the other.
        (rank(file) === 2 || file.path.startsWith(group[0]?.path.replace(/[^/\\]*$/, '') ?? '')),
    );
    for (const group of fitting) group.push(file);
    if (fitting.length === 0) groups.push([file]);
  }
  const ofCluster = groups.filter((group) => {
    const text = group.flatMap((file) => linesOf(file, (line) => tokensOf(line).join(' '))).map((line) => line.text);
    return intendedListeners(sectionsOf(text.join('\n')), []) !== null || text.some((line) => OF_DATABASE.test(line));
  });
  for (const file of files.filter((one) => !ofCluster.flat().includes(one)))
    leave(file, 'an HAProxy without a port for PostgreSQL');
  return ofCluster.map((group) => ({ files: group, lines: group.flatMap((file) => linesOf(file, gistOf)) }));
}

/** The sections that one HAProxy has only once. */
function headersOf({ text }: Found): string[] {
  return sectionsOf(text)
    .filter(({ kind }) => /^(global|listen|frontend|backend)$/.test(kind))
    .map(({ kind, name }) => `${kind} ${name}`.trim());
}

function gistOf(line: string): string {
  const words = tokensOf(line);
  if (OF_HOST.test(words[0] ?? '')) return '';
  const text = words.join(' ');
  return words[0] === 'bind'
    ? text.replaceAll(/(?<=[ ,])(?!0\.0\.0\.0|127\.|localhost)\w[\w.-]*(?=:\d)/g, 'own')
    : text;
}
