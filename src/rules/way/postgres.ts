import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import type { HbaRule } from '../../cluster/topology/layout.js';
import { formatNodes, nameOf } from '../../deployment/describe.js';
import { covers, inLayout, type FileNode, type Files } from '../../deployment/files.js';
import { describeHba, refusalOf, type Connection } from '../hba.js';
import { listenOnAll } from '../kinds/addresses.js';
import {
  describeAddress,
  describeHost,
  nodeOn,
  VIRTUAL_IP,
  type Call,
  type Flaw,
  type Listener,
} from '../../deployment/hop.js';

type Login = Pick<Connection, 'user' | 'database' | 'from' | 'hasTls'>;

/** In place of a host: any address in the network of the nodes. */
const NODES_NETWORK = 'nodes';

/** A node's PostgreSQL: it commits if it leads, listens at that address, and admits the caller. */
export function postgresListener(files: Files, node: FileNode): Listener {
  const take: Listener['take'] = (call, { leader }) => {
    if (leader.name !== node.name) return [{ end: 'replica', host: node.name, program: 'postgres' }];
    return [notListening(files, node, call) ?? notAdmitting(files, node, call) ?? []].flat();
  };
  return { program: 'postgres', host: node.name, ports: [USUAL_PORTS.postgres], setting: undefined, take };
}

/** A node that does not listen on its own address has a warning already. */
function notListening(files: Files, node: FileNode, { to }: Call): Flaw | undefined {
  const listens = node.postgres?.listens ?? ['all'];
  if (![VIRTUAL_IP, 'loopback'].includes(to) || covers(files, listens, to) || !covers(files, listens, node.name))
    return undefined;
  const address = to === 'loopback' ? 'the loopback, to which PgBouncer connects' : describeAddress(files);
  return {
    rule: 'postgres-listen',
    fact: `PostgreSQL does not listen on ${address}`,
    route: to === 'loopback' ? 'PgBouncer' : address,
    setting: inLayout(node, 'postgres.listens'),
    remedy: listenOnAll(files, [node], 'postgres'),
  };
}

/**
 * No file names the applications' account. So a leader must admit some account from the last hop, and each one that
 * another leader admits. Where that hop has no known address, each network of a line stands for it.
 */
function notAdmitting(given: Files, leader: FileNode, { to, from, hasTls }: Call): Flaw | undefined {
  const files = nameInHba(given, from);
  const node = files.nodes.find(({ name }) => name === leader.name) ?? leader;
  const leaders = files.nodes.filter(
    ({ mayLead, postgres }) => mayLead && postgres?.hba?.every(({ method }) => method !== 'invalid'),
  );
  const rules = leaders.flatMap(({ postgres }) => postgres?.hba ?? []);
  const hop = /^(loopback|socket)$/.test(to) ? to : from && (nodeOn(files, from)?.name ?? (files !== given && from));
  const networks = ['all', ...rules.flatMap((rule) => rule.from ?? []).filter((one) => one.startsWith('nobody'))];
  const sources = hop ? [hop] : [...new Set(networks), NODES_NETWORK];
  const logins = loginsIn(rules, sources, hasTls);
  // A list that names the other nodes one by one differs on each node, so only all nodes or none tell of their network.
  const listAddresses = (login: Login): Login[] =>
    login.from === NODES_NETWORK ? files.nodes.map(({ name }) => ({ ...login, from: name })) : [login];
  const isAdmittedBy = (to: FileNode) => (login: Login) => !refusalOf(files, { ...login, to });
  const admits = (one: FileNode, login: Login): boolean => listAddresses(login).some(isAdmittedBy(one));
  const ofOthers = (login: Login): FileNode[] => leaders.filter((one) => listAddresses(login).every(isAdmittedBy(one)));
  const lacking = logins.find((one) => one.user !== 'postgres' && !admits(node, one) && ofOthers(one).length > 0);
  if (lacking)
    return {
      rule: 'hba-application',
      remedy: `copy the lines for applications from ${formatNodes(ofOthers(lacking))} to ${describeHba(node)} on ${node.label}, above any line that refuses them, and reload`,
      fact: `pg_hba does not admit ${describeLogin(files, lacking)}, although it does on ${formatNodes(ofOthers(lacking))}`,
      route: `the login for ${describeLogin(files, lacking)}`,
      setting: refusalOf(files, { ...lacking, ...listAddresses(lacking)[0], to: node }),
      effect: {
        title: 'pg_hba differs among nodes that can become the leader',
        harm: 'such a client cannot log in after a failover',
      },
      mayWork: true,
    };
  // `peer` admits PgBouncer only as the account of its own system user.
  const isByPeer = hop === 'socket' && node.postgres?.hba?.some(({ method }) => method === 'peer');
  const [first, ...others] = logins.filter(({ user }) => !(isByPeer && user === 'postgres'));
  if (!hop || !first || [first, ...others].some((login) => admits(node, login))) return undefined;
  const how = hasTls === undefined || hop === 'socket' ? '' : ` ${hasTls ? 'with' : 'without'} TLS`;
  const type = hop === 'socket' ? 'local' : hasTls ? 'hostssl' : 'host';
  return {
    rule: 'hba-application',
    remedy: `admit the applications from ${hop !== 'loopback' && hop !== 'socket' ? 'each host of the proxy' : describeSource(files, hop)} by a \`${type}\` line with a password, at the top of ${describeHba(node)} on each node that can become the leader, and reload`,
    fact: `pg_hba admits no application from ${describeSource(files, hop)}${how}, where the last proxy's connections come from`,
    route: 'the proxy',
    setting: refusalOf(files, { ...first, to: node }),
    mayWork: isByPeer || node.postgres?.hbaFrom === 'bootstrap',
  };
}

/** Returns the files with a proxy's own host in each line of pg_hba that covers it. They stay if its address is unknown. */
function nameInHba(files: Files, host: string | undefined): Files {
  const covering = host === undefined ? undefined : files.deployment.proxyLogins?.get(host);
  if (!covering) return files;
  const extend = <Node extends Pick<FileNode, 'postgres'>>(node: Node): Node => {
    const hba = node.postgres?.hba?.map((rule) =>
      covering.includes(rule) ? { ...rule, from: [...(rule.from ?? []), host] } : rule,
    );
    return { ...node, postgres: { ...node.postgres, hba } };
  };
  const nodes = files.nodes.map(extend);
  const ofLayout = Object.fromEntries(nodes.map(({ name, postgres }) => [name, { postgres }]));
  return { ...files, nodes, layout: { ...files.layout, nodes: ofLayout } };
}

/** Those that the lines name, without Patroni's own for replication and rewind. `all` stands for any other account. */
function loginsIn(rules: readonly HbaRule[], sources: readonly string[], hasTls: boolean | undefined): Login[] {
  const users = new Set(['all', ...rules.flatMap((rule) => rule.users)]);
  return [...users]
    .filter((user) => !['replicator', 'rewinder'].includes(user))
    .flatMap((user) =>
      sources.flatMap((from) => (['other', 'postgres'] as const).map((database) => ({ user, database, from, hasTls }))),
    );
}

function describeLogin(files: Files, { user, from }: Login): string {
  return `${user === 'all' ? 'every account' : nameOf(files, user)} from ${describeSource(files, from)}`;
}

function describeSource(files: Files, from: string): string {
  const named = {
    all: 'everywhere',
    loopback: 'the loopback',
    socket: 'the socket',
    [NODES_NETWORK]: "the nodes' network",
  };
  return (named as Record<string, string>)[from] ?? describeHost(files, from);
}
