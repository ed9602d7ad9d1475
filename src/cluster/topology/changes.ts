import { z } from 'zod';

/** The only kinds of difference that leave no objective undecided, each with its reason. */
export const HARMLESS_KINDS = {
  'stand-in': "An address, name, path, secret or certificate is the twin's own. A wrong or missing one stays so.",
  equivalent: 'The twin behaves the same, with an equivalent setting or with the nearest release.',
  ignored: 'Your own program ignores the line, or a later one overrules it.',
  unused: 'No session of this cluster uses it.',
  monitoring: 'It only logs or counts.',
  sizing: "It sizes a program for its machine. The twin's load is small.",
  data: 'It is about your data, which the twin does not have.',
  default: "No file says otherwise, so the program's default holds, or the file that you gave.",
  guess: 'The files leave it open. The rules try its likely values, and ask if one of those turns the verdict.',
} as const;

/** `unread`: configuration that may overrule what was read, so that no objective fails on what it affects. */
const OTHER_KINDS = ['left-out', 'changed', 'added', 'assumed', 'unread'] as const;

/** What a difference can affect. `way`: the clients' path to the primary. `settings`: what a commit guarantees. */
const CLUSTER_PARTS = [
  'way',
  'reads',
  'dcs',
  'settings',
  'promotion',
  'restart',
  'rejoin',
  'sites',
  'cluster',
] as const;

/** The configurations that an unread part can change. `patroni`: the nodes' own files. `dynamic`: that in the DCS. */
const CONFIGURATIONS = [
  'patroni',
  'dynamic',
  'etcd',
  'consul',
  'zookeeper',
  'haproxy',
  'pgbouncer',
  'keepalived',
  'vip-manager',
] as const;

/** What the table of the cluster marks as a guess. The name of a program stands for its hosts. */
export const HOST_GUESSES = [
  'nodes',
  'dcs-members',
  'dcs-hosts',
  'etcd',
  'haproxy',
  'pgbouncer',
  'keepalived',
  'vip-manager',
] as const;
const GUESSES = [
  ...HOST_GUESSES,
  'addresses',
  'edges',
  'entry',
  'route',
  'restart',
  'patroni-release',
  'etcd-release',
] as const;

/** What `patroni-chaos import` changed or left out: reports list it, so that a reader knows how the stack differs. */
export const changesSchema = z
  .array(
    z.strictObject({
      at: z.string().describe('The line: haproxy.cfg:12.'),
      was: z.string().describe('The original text, without secrets.'),
      why: z.string().describe('What became of it, and why.'),
      kind: z
        .enum([...(Object.keys(HARMLESS_KINDS) as (keyof typeof HARMLESS_KINDS)[]), ...OTHER_KINDS])
        .describe('Unless its kind is harmless, a difference leaves objectives undecided.'),
      affects: z.enum(CLUSTER_PARTS).optional().describe('The part that it can affect; by default the whole cluster.'),
      overrules: z
        .array(z.enum(CONFIGURATIONS))
        .optional()
        .describe('Of an unread part: the only configurations that it can change; by default all that it affects.'),
      guess: z.enum(GUESSES).optional().describe('It is a guess about this part of the cluster.'),
      onlyAdds: z.boolean().optional().describe('Of an unread part: it overrules no setting that the files have.'),
      isAfterRewind: z.boolean().optional().describe('Patroni uses it only for a node that pg_rewind cannot repair.'),
      changesSettings: z.boolean().optional().describe('It visibly changes a setting, so --accept is not advised.'),
      runsAs: z.number().optional().describe('Of a timer that Patroni replaces: the seconds that it uses instead.'),
      otherRoute: z
        .string()
        .optional()
        .describe("It is only a further route to the cluster, with this name: Consul's DNS."),
      name: z.string().optional().describe('Its name for --accept, without secrets: pre_promote.'),
      option: z.string().optional().describe('The option that would resolve it: --running etcd=VERSION.'),
      file: z.string().optional().describe('The file that is read once the command names it.'),
      routine: z.boolean().optional().describe('It cannot change a result: reports only count it.'),
    }),
  )
  .describe("What differs from the user's own configuration. Reports list it.");

export type Change = z.infer<typeof changesSchema>[number];

export type GuessSubject = (typeof GUESSES)[number];

export type ClusterPart = (typeof CLUSTER_PARTS)[number];

export type ConfigurationName = (typeof CONFIGURATIONS)[number];

/** The place of a change of release, which `--running`, an image's tag or a host may have stated. */
export const STATED_RELEASE = 'your release';

/** The name of the change that says which version of PostgreSQL the user's `bin_dir` names. */
export const BIN_DIR_VERSION = 'version-in-bin-dir';
export const HAPROXY_VERSION = 'haproxy-version';
/** The names of the assumptions about a program's version. */
export const ASSUMED_VERSION = { patroni: 'patroni-version', postgresql: 'postgresql-version' } as const;

/** Reports list these harmless kinds, since each may surprise the user. They only count the others. */
const LISTED_KINDS: readonly Change['kind'][] = ['ignored', 'unused', 'default', 'guess'];

export function isHarmless({ kind }: Change): boolean {
  return kind in HARMLESS_KINDS;
}

/** Returns the difference that says which value Patroni runs in place of the one that the files give a timer. */
export function findReplacedValue(changes: readonly Change[] = [], timer: string): Change | undefined {
  return changes.find(({ was, runsAs }) => runsAs !== undefined && was.split(/\W+/).includes(timer));
}

/** Marks a harmless difference as routine, unless it is of a listed kind or sets `routine` itself. */
export function markRoutine({ routine, ...change }: Change): Change {
  const isUsual = !LISTED_KINDS.includes(change.kind) && change.option === undefined;
  return isHarmless(change) && (routine ?? isUsual) ? { ...change, routine: true } : change;
}
