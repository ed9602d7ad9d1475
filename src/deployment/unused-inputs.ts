import { basename } from 'node:path';
import type { Running } from '../cluster/components/known-bugs/bug.js';
import type { Change } from '../cluster/topology/changes.js';
import type { EnvEntry } from '../cluster/source/env-file.js';

/** What the command line gives an import, and what that does not go by. */

const ALWAYS_READ = /^(PATRONI|ETCD)_/;

/**
 * The env files that nothing reads, and the values that a later file overrules on every node. `ofNodes` has the
 * variables of each node, and `texts` are all files that may have placeholders.
 */
export function unusedOfEnv(
  paths: readonly string[],
  ofNodes: readonly EnvEntry[][],
  texts: readonly { text: string }[],
): Change[] {
  const read = [...new Set(ofNodes.flat())].filter(
    ({ name }) => ALWAYS_READ.test(name) || texts.some(({ text }) => text.includes(name)),
  );
  const idle = paths.filter((path) => !read.some(({ file }) => file === path));
  const overruled = read.flatMap((entry): Change[] => {
    const { name, value, file, line } = entry;
    const winners = ofNodes.flatMap((own) => (own.includes(entry) && own.findLast((one) => one.name === name)) || []);
    // Each of these files may be another member's.
    if (/^ETCD_(?!ELECTION_|HEARTBEAT_)/.test(name) || winners.some((one) => one.file === file || one.value === value))
      return [];
    const why = `left out: ${basename(winners[0]?.file ?? '')} sets it too, and the last file wins`;
    return [{ at: `${basename(file)}:${line}`, was: name, why, kind: 'ignored' }];
  });
  const why = 'left out: no node and no other file uses its variables';
  return [
    ...idle.map((path): Change => ({ at: basename(path), was: 'the whole file', why, kind: 'unused' })),
    ...overruled,
  ];
}

/** The versions of `--running` in whose place the cluster has told others. */
export function overruledVersions(stated: Running = {}, found: Running): Change[] {
  return (Object.keys(stated) as (keyof Running)[])
    .filter((program) => stated[program] !== undefined && !`${found[program]}.`.startsWith(`${stated[program]}.`))
    .map((program) => ({
      at: '--running',
      was: `${program}=${stated[program]}`,
      why: `left out: the cluster runs ${found[program]}`,
      kind: 'ignored',
    }));
}
