import type { ClusterProblem } from '../../../history/no-cluster.js';
import type { Layout, NodeLayout } from '../layout.js';
import { findKey } from '../../../core/node-names.js';
import type { StackNode } from '../../components/cluster.js';

type Member = Pick<StackNode, 'name' | 'key'>;

interface Situation {
  layout: Layout;
  /** The node whose log it is. */
  node: Member;
  /** The node that it follows. */
  leader?: Member | undefined;
}

type Explanation = Pick<ClusterProblem, 'text' | 'setting' | 'sign'>;

/** `node` and `leader` are keys of the layout. A text has their names. */
interface Pair {
  layout: Layout;
  node: string;
  leader: string;
  name: string;
  leaderName: string;
}

interface Cause {
  /** A line has to match all of them. */
  patterns: readonly RegExp[];
  /** Undefined where the layout is sound, so that the line may be of a passing state. */
  explain(situation: Pair): Explanation | undefined;
}

const REPLICATION = /pg_basebackup: |could not connect to the primary server/;
/** Patroni's own session at the leader, which comes before a rewind. To itself it connects from its own address. */
const AT_LEADER = /pg_rewind: |OperationalError: connection to server at "(?!127\.)([\d.]+)"(?!.*host "\1")/;
/** As Patroni or the server reports it. A local replication session is not needed for a cluster. */
const AT_ITSELF =
  /connection to server (?:on socket|at "(?:localhost|127\.)|at "([\d.]+)".*host "\1")|host "(?:\[local\]|127\.0\.0\.1|::1)"/;
const NO_ENTRY = /no pg_hba\.conf entry|pg_hba\.conf rejects|(?:Peer|Ident) authentication failed/;
const NO_LOGIN = /password authentication failed|no password supplied|role "\w+" does not exist|to start WAL ?sender/i;
/** Before a rewind, Patroni also asks the leader for its timeline, over a replication connection. */
const AS_REPLICA = new RegExp(
  `${REPLICATION.source}|(?:${AT_LEADER.source}).*(?:replication connection|failed for user "replicator")`,
);
const AS_SUPERUSER = /^(?!.*replication connection).*user "(?:postgres|user\d+)"/;

const CAUSES: readonly Cause[] = [
  {
    patterns: [/there is already a node named/],
    explain: ({ layout, node, name }) => {
      const [second] =
        Object.entries(layout.nodes).find(([one, own]) => own.name && [one, own.name].includes(node)) ?? [];
      const setting = second === undefined ? `nodes.${node}.rest.announces` : `nodes.${second}.name`;
      return { text: `${name} does not start, since another node answers under its name`, setting };
    },
  },
  {
    patterns: [AS_REPLICA, NO_ENTRY],
    explain: ({ leader, name, leaderName }) => ({
      text: `pg_hba of ${leaderName} does not let ${name} replicate`,
      sign: 'replication-refused',
      setting: `nodes.${leader}.postgres.hba`,
    }),
  },
  {
    patterns: [AS_REPLICA, NO_LOGIN],
    explain: ({ layout, node, leader, name, leaderName }) => ({
      text: `${leaderName} refuses the replication login of ${name}`,
      setting: oddAccount(layout, [node, leader], 'replication'),
    }),
  },
  {
    patterns: [
      new RegExp(`${REPLICATION.source}|${AT_LEADER.source}`),
      /could not connect|connection to server|invalid response/,
    ],
    explain: explainUnreachable,
  },
  {
    patterns: [AT_LEADER, NO_ENTRY],
    explain: ({ leader, name, leaderName }) => ({
      text: `pg_hba of ${leaderName} does not let ${name} in for a rewind`,
      sign: 'rewind-refused',
      setting: `nodes.${leader}.postgres.hba`,
    }),
  },
  {
    patterns: [AT_LEADER, NO_LOGIN],
    explain: ({ layout, node, leader, name }) => ({
      text: `PostgreSQL refuses the login of Patroni on ${name}`,
      setting: oddAccount(
        layout,
        [node, leader],
        layout.nodes[node]?.postgres?.accounts?.rewind ? 'rewind' : 'superuser',
      ),
    }),
  },
  {
    patterns: [AT_ITSELF, NO_ENTRY, AS_SUPERUSER, /database "postgres"|authentication failed for user "postgres"/],
    explain: ({ node, name }) => ({
      text: `pg_hba of ${name} locks its own Patroni out`,
      sign: 'patroni-locked-out',
      setting: `nodes.${node}.postgres.hba`,
    }),
  },
  {
    patterns: [AT_ITSELF, NO_LOGIN],
    explain: ({ layout, node, leader, name }) => {
      const [own, created] = [node, leader].map((one) => layout.nodes[one]?.postgres?.accounts?.superuser);
      if (own?.password !== null && JSON.stringify(own) === JSON.stringify(created)) return undefined;
      const setting = oddAccount(layout, [node, leader], 'superuser');
      return { text: `PostgreSQL on ${name} refuses the superuser's login of its Patroni`, setting };
    },
  },
  {
    patterns: [/FATAL: +could not load \S*pg_hba\.conf/],
    explain: ({ layout, node, name }) => {
      const index = layout.nodes[node]?.postgres?.hba?.findIndex(({ method }) => method === 'invalid') ?? -1;
      const setting = `nodes.${node}.postgres.hba${index < 0 ? '' : `.${index}`}`;
      return { text: `PostgreSQL on ${name} does not start with its pg_hba`, setting };
    },
  },
  {
    patterns: [/OSError: .*Cannot assign requested address/],
    explain: (pair) => explainForeignAddress(pair, 'rest'),
  },
  {
    patterns: [/could not bind IPv4 address/],
    explain: (pair) => explainForeignAddress(pair, 'postgres'),
  },
  {
    patterns: [/waiting on (?:etcd|consul)|Failed to get list of machines|Connection dropped|Connection time-out/],
    explain: ({ layout, node, name }) =>
      layout.nodes[node]?.dcs?.every(({ host, port }) => port !== 'dcs' || host.startsWith('nobody'))
        ? { text: `${name} lists no address at which the DCS listens`, setting: `nodes.${node}.dcs` }
        : undefined,
  },
  {
    patterns: [/could not (?:open|read|remove) (?:\w+ )?file ".*\.s\.PGSQL/],
    explain: ({ node, name }) => ({
      text: `pg_rewind on ${name} fails at a socket in the data directory`,
      setting: `nodes.${node}.postgres.sockets`,
    }),
  },
  {
    patterns: [/watchdog activation failed|requires watchdog, but/],
    explain: ({ node, name }) => ({ text: `${name} cannot activate its watchdog`, setting: `nodes.${node}.watchdog` }),
  },
];

/** The setting of a layout that explains the latest telling line of a node's log, oldest line first. */
export function explainLog(
  lines: readonly string[],
  { layout, node, leader = node }: Situation,
): ClusterProblem | undefined {
  const pair = { layout, node: findKey(node), leader: findKey(leader), name: node.name, leaderName: leader.name };
  for (const line of lines.toReversed()) {
    const causes = CAUSES.filter(({ patterns }) => patterns.every((pattern) => pattern.test(line)));
    const [found] = causes.flatMap((cause) => cause.explain(pair) ?? []);
    if (found) return { node: node.name, ...found, logLine: line.trim() };
  }
  return undefined;
}

/**
 * The latest line in which the leader or pg_rewind keeps a node from following, whatever the layout. The node's own WAL
 * senders do not count: each request to its REST API may take one, so they run out on a busy machine.
 */
export function refusalIn(lines: readonly string[]): string | undefined {
  const lacksSender = (line: string): boolean =>
    line.includes('number of requested standby connections') && (REPLICATION.test(line) || AT_LEADER.test(line));
  return lines.findLast((line) => /pg_rewind: (error|fatal)|has already been removed/.test(line) || lacksSender(line));
}

/** Patroni may ask the leader whether a new replica needs a rewind. If that session is refused, it streams all the same. */
export function withoutRewindChecks(lines: readonly string[], leaderIp: string): string[] {
  return lines.filter((line) => !line.includes(`OperationalError: connection to server at "${leaderIp}"`));
}

function isHostOf({ sharedHosts = [] }: Layout, node: string, host: string): boolean {
  return host === 'all' || host === node || sharedHosts.some((names) => names.includes(node) && names.includes(host));
}

function explainUnreachable({ layout, node, leader, name, leaderName }: Pair): Explanation | undefined {
  const { listens = ['all'], announces } = layout.nodes[leader]?.postgres ?? {};
  const text = `${name} cannot reach PostgreSQL on ${leaderName}`;
  if (!isHostOf(layout, leader, node) && !listens.some((host) => isHostOf(layout, leader, host)))
    return { text: `${text}, which does not listen on its address`, setting: `nodes.${leader}.postgres.listens` };
  if (announces && (announces.port !== 'postgres' || !isHostOf(layout, leader, announces.host)))
    return { text: `${text} at the address that it announces`, setting: `nodes.${leader}.postgres.announces` };
  return undefined;
}

/** PostgreSQL goes on if it can bind one of its addresses. */
function explainForeignAddress({ layout, node, name }: Pair, server: 'rest' | 'postgres'): Explanation | undefined {
  const listens = layout.nodes[node]?.[server]?.listens ?? ['all'];
  if (listens.some((host) => host === 'loopback' || isHostOf(layout, node, host))) return undefined;
  return { text: `${name} cannot listen on an address of another host`, setting: `nodes.${node}.${server}.listens` };
}

/** Of two nodes, the account of the one that fewer nodes agree with. */
function oddAccount(
  { nodes }: Layout,
  [node, other]: [string, string],
  kind: 'superuser' | 'replication' | 'rewind',
): string {
  const loginOf = (one?: NodeLayout): string => JSON.stringify(one?.postgres?.accounts?.[kind]);
  const agreeing = (name: string): number =>
    Object.values(nodes).filter((one) => loginOf(one) === loginOf(nodes[name])).length;
  return `nodes.${agreeing(other) < agreeing(node) ? other : node}.postgres.accounts.${kind}`;
}
