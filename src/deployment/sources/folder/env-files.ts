import { pathOfVariable } from '../../../cluster/components/patroni/node-config.js';
import { UsageError } from '../../../core/errors.js';
import { envFilesOfHosts, parseEnvFile, variablesOf, type EnvEntry } from '../../../cluster/source/env-file.js';
import { pairWithEnv } from '../../programs/patroni/file.js';
import type { Node } from './clusters.js';
import { AMBIGUOUS, type Found, type Leave } from './file-list.js';

const READ_ANYWAY = /^(PATRONI_CONFIGURATION|ETCD_(INITIAL_CLUSTER|HEARTBEAT_INTERVAL|ELECTION_TIMEOUT))$/;

/** What reads the env files. */
interface Readers {
  nodes: readonly Node[];
  /** For each other program, its file of each host. */
  hosts: readonly (readonly string[])[];
  isUsed: (name: string) => boolean;
  chosen: readonly Found[];
}

/** Tells whether a program reads a variable, or one of these texts has a placeholder for it. */
export function usedBy(texts: readonly { text: string }[]): (name: string) => boolean {
  const placeholders = texts.flatMap(({ text }) => [...text.matchAll(/(?:\$\{?|\{\{ *\.?)(\w+)|__(\w{1,80}?)__/g)]);
  const names = new Set(placeholders.map(([, name, underlined]) => name ?? underlined));
  return (name) => names.has(name) || READ_ANYWAY.test(name) || pathOfVariable(name) !== undefined;
}

/** The names that a file sets, also if it is broken. */
export function namesIn({ text }: Pick<Found, 'text'>): string[] {
  return [...text.matchAll(/^[ \t]*(?:export\s+)?(\w+)[ \t]*=/gm)].map(([, name = '']) => name);
}

/**
 * The env files in the order in which they apply: those of all nodes, then those of one. Of two that disagree, the one
 * that `--env-file` has `chosen` holds. @throws UsageError if it has chosen neither, and for a broken file.
 */
export function orderEnvFiles(
  files: readonly Found[],
  { nodes, hosts, isUsed, chosen }: Readers,
  leave: Leave,
): Found[] {
  const entries = new Map(files.map((file) => [file, parseEnvFile(file.text, file.path)]));
  const all = [...entries.values()];
  const readers = [
    ...pairWithEnv(nodes, all).map(([, own]) => own),
    ...hosts.flatMap(
      (paths) =>
        envFilesOfHosts(
          paths.map((path) => [{ path }]),
          all,
        )?.map((own) => own.flat()) ?? [],
    ),
  ];
  const shared = files.filter(({ path }) => readers.every((own) => own.some(({ file }) => file === path)));
  const disagreement = (file: Found, other: Found): EnvEntry | undefined => {
    const [ours, theirs] = [variablesOf(entries.get(file) ?? []), variablesOf(entries.get(other) ?? [])];
    return entries.get(file)?.findLast(({ name }) => isUsed(name) && name in theirs && theirs[name] !== ours[name]);
  };
  const kept = shared.filter((file) => {
    const winner = chosen.includes(file) ? undefined : chosen.find((other) => disagreement(file, other));
    if (winner) leave(file, `--env-file chooses ${winner.path}`);
    return !winner;
  });
  for (const [index, file] of kept.entries()) {
    for (const earlier of chosen.includes(file) ? [] : kept.slice(0, index)) {
      const entry = disagreement(file, earlier);
      if (!entry) continue;
      const message = `expected one value for ${entry.name}, got another than in ${earlier.path}`;
      throw new UsageError(`${file.path}:${entry.line}:1: ${message}`, {
        ...AMBIGUOUS,
        hint: 'Choose the file that is in force: add --env-file FILE.',
        advises: ['--env-file'],
      });
    }
  }
  return [...kept, ...files.filter((file) => !shared.includes(file))];
}
