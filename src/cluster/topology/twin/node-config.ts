import { patched, valueAt } from '../../components/patroni/node-config.js';
import { sectionOf, type Mapping } from '../../components/patroni/values.js';
import { MB, parseSize } from '../../../core/size.js';
import type { StackPlan } from '../add-ons/add-on.js';
import type { Address, HbaRule, Layout, NodeLayout } from '../layout.js';
import { LOOPBACK, type TwinHosts } from './hosts.js';
import type { TwinLogins } from './logins.js';
import { NETWORK, reference } from './variables.js';
import { nameNode } from '../../../core/node-names.js';

export interface Twin {
  plan: StackPlan;
  layout: Layout;
  nodes: readonly string[];
  hosts: TwinHosts;
  logins: TwinLogins;
  /** Since Patroni 4.0, POST /failsafe ignores `allowlist_include_members` (patroni#3113). */
  failsafeIgnoresMembers: boolean;
}

/** `md5` takes a SCRAM secret too. */
const PASSWORD = 'md5';

/** What a layout changes in a node's patroni.yml. Null removes a key of the template, and undefined leaves it. */
export function nodeConfigOf(twin: Twin, node: string): Mapping {
  const { cluster = 1, name, dcs, agentIsServer, watchdog, site, otherKeys = {} } = twin.layout.nodes[node] ?? {};
  const reader = twin.nodes.find((one) => twin.layout.nodes[one]?.postgres?.hbaFrom === 'dynamic');
  const translated = {
    name: name && nameNode(name, twin.plan.names),
    site,
    scope: cluster === 1 ? undefined : `${reference(twin.plan.topology.run.scope)}-${cluster}`,
    ...(dcs && dcsSectionOf(twin, node, dcs)),
    ...(agentIsServer && askServerBeside(twin, node)),
    restapi: restSectionOf(twin, node),
    postgresql: postgresSectionOf(twin, node),
    bootstrap: { initdb: initdbOf(twin, node), dcs: { postgresql: { pg_hba: reader && hbaOf(twin, reader) } } },
    watchdog: {
      mode: watchdog?.mode,
      safety_margin: watchdog?.safetyMargin,
    },
  };
  return patched(translated, otherKeys);
}

/** Whether a server listens on its node's own address. */
export function listensOutside({ hosts }: Twin, node: string, listens: readonly string[] = ['all']): boolean {
  return listens.some((host) => host === 'all' || hosts.beside(host).includes(node));
}

function restSectionOf(twin: Twin, node: string): Mapping {
  const { hosts, logins, layout, nodes } = twin;
  const { listens, announces, allowlist, allowsMembers } = layout.nodes[node]?.rest ?? {};
  const host = listensOutside(twin, node, listens) ? '0.0.0.0' : hosts.addressOf(listens?.[0] ?? 'loopback');
  // The harness needs a list. That must not refuse a POST /failsafe which gets in without one.
  const members = twin.failsafeIgnoresMembers ? nodes : [];
  const allowed = allowlist ?? (allowsMembers ? members : undefined);
  return {
    listen: `${host}:${hosts.portOf({ port: 'rest' })}`,
    connect_address: announces && hosts.endpointOf(announces, node),
    allowlist: allowed && [NETWORK.gateway, ...hosts.networksOf(allowed, node)],
    allowlist_include_members: allowsMembers,
    authentication: logins.restLoginOf(node),
  };
}

function postgresSectionOf(twin: Twin, node: string): Mapping {
  const { hosts, logins, layout } = twin;
  const own = layout.nodes[node]?.postgres ?? {};
  const { usesSocket, usesSocketToReplicate } = socketUseOf(own);
  const bound = own.listens?.map((host) => hosts.addressOf(hosts.beside(host).includes(node) ? node : host));
  // PgBouncer and the harness need loopback. Patroni does not know it by this spelling, and so does not prefer it.
  const addresses = bound && [...new Set(bound), ...(bound.includes(LOOPBACK) ? [] : ['127.1'])];
  return {
    listen: own.listens?.includes('all')
      ? undefined
      : addresses && `${addresses.join(',')}:${hosts.portOf({ port: 'postgres' })}`,
    connect_address: own.announces && hosts.endpointOf(own.announces, node),
    authentication: logins.authenticationOf(node),
    // The template's lines admit only our own account for replication.
    pg_hba: own.hbaFrom === 'dynamic' ? null : (own.hba ?? own.accounts) && hbaOf(twin, node),
    use_unix_socket: usesSocket,
    use_unix_socket_repl: usesSocketToReplicate,
    // The harness and pgBackRest keep their socket.
    parameters: { unix_socket_directories: own.sockets === 'data-directory' ? '/run/postgresql,.' : undefined },
    // They would hide a later change of the dynamic configuration.
    remove_data_directory_on_rewind_failure: null,
    remove_data_directory_on_diverged_timelines: null,
  };
}

type Postgres = NonNullable<NodeLayout['postgres']>;

function socketUseOf(own: Postgres): Pick<Postgres, 'usesSocket' | 'usesSocketToReplicate'> {
  return own.sockets === 'none' ? { usesSocket: false, usesSocketToReplicate: false } : own;
}

/** The node's rules, after those of the harness. Members use neither its address, nor its user, nor its database. */
function hbaOf({ plan: { topology }, layout, hosts, logins }: Twin, node: string): string[] {
  const own = layout.nodes[node]?.postgres ?? {};
  const { usesSocket, usesSocketToReplicate } = socketUseOf(own);
  const { superuser, app } = topology.accounts;
  const database = app.database ?? app.user;
  const tcp = topology.tls?.includes('postgresql') ? 'hostssl' : 'host';
  const hasPooler = topology.services.some(({ ports }) => 'pgbouncer' in ports) && hosts.containers.length > 0;
  const rules = own.hba?.flatMap(({ type, databases, users, from = ['all'], method }) => {
    if (method === 'invalid') return [`${type} all all invalid`];
    if (databases.length === 0 || users.length === 0) return [];
    const who = `${type} ${databases.join(',')} ${users.map((user) => logins.userOf(user)).join(',')}`;
    if (type === 'local') return [`${who} ${method === 'password' ? PASSWORD : method}`];
    const how = { password: PASSWORD, peer: 'ident', trust: 'trust', reject: 'reject' }[method];
    return hosts.networksOf(from, node).map((network) => `${who} ${network} ${how}`);
  });
  return [
    `local ${usesSocket ? database : 'all'} ${superuser.user} peer`,
    ...(usesSocketToReplicate === undefined ? ['local replication all trust'] : []),
    `${tcp} all,replication all ${NETWORK.gateway}/32 ${PASSWORD}`,
    `${tcp} all ${app.user} all ${PASSWORD}`,
    `${tcp} ${database} all all ${PASSWORD}`,
    // The rules cannot name the twin's application, which the user's PgBouncer brings by a socket or without TLS.
    ...(hasPooler && admitsApplications(own.hba, ['local']) ? [`local ${database} ${app.user} ${PASSWORD}`] : []),
    ...(hasPooler && admitsApplications(own.hba, ['host', 'hostnossl'])
      ? [`host ${database} all all ${PASSWORD}`]
      : []),
    ...(rules ?? ['local all,replication all trust', `${tcp} all,replication all all ${PASSWORD}`]),
  ];
}

/** Whether a rule of these types lets in some user beside the superuser, before one that turns all away. */
function admitsApplications(rules: readonly HbaRule[] | undefined, types: readonly HbaRule['type'][]): boolean {
  const admits = ({ method }: HbaRule): boolean => method === 'password' || method === 'trust';
  const decisive = rules
    ?.filter(({ type, databases }) => types.includes(type) && databases.some((one) => one === 'all' || one === 'other'))
    .find((rule) => (admits(rule) ? rule.users.some((user) => user !== 'postgres') : rule.users.includes('all')));
  return rules === undefined || (decisive !== undefined && admits(decisive));
}

/** The section of a node's patroni.yml for the DCS, and its key for addresses. */
function findDcsKeys({ plan }: Twin, node: string): [section: string, key: string] {
  const written = valueAt(plan.compose, [node, 'environment', 'CHAOS_DCS']);
  const [, section = 'etcd3', key = 'hosts'] =
    /^\{"(\w+)": \{"(\w+)"/.exec(typeof written === 'string' ? written : '') ?? [];
  return [section, key];
}

/** A session belongs to the agent that created it, so it then ends with that server. */
function askServerBeside(twin: Twin, node: string): Mapping {
  const [section, key] = findDcsKeys(twin, node);
  const address = { host: node, port: 'dcs' } as const;
  const server = twin.hosts.listener(address, node);
  return server === undefined || key !== 'host'
    ? {}
    : { [section]: { host: `${server}:${twin.hosts.portOf(address)}` } };
}

export function dcsSectionOf(twin: Twin, node: string, listed: readonly Address[]): Mapping {
  const { hosts } = twin;
  const [section, key] = findDcsKeys(twin, node);
  const members = listed.map((address) => {
    const member = hosts.listener(address, node);
    return member === undefined ? hosts.endpointOf(address, node) : `${member}:${hosts.portOf(address)}`;
  });
  // An agent or a proxy on the node's own host knows all members.
  const isAgent = (address: Address): boolean =>
    address.port === 'dcs' &&
    (address.host === 'loopback' || hosts.beside(address.host).includes(node)) &&
    (key === 'host' || hosts.listener(address, node) === undefined);
  if (listed.length === 0 || listed.some(isAgent)) return {};
  return { [section]: { [key]: key === 'host' ? members[0] : members } };
}

function initdbOf({ plan, layout: { initdb } }: Twin, node: string): unknown[] | undefined {
  if (!initdb) return undefined;
  const { checksums, walSegmentSize } = initdb;
  const walSegmentMegabytes = walSegmentSize ? (parseSize(walSegmentSize) ?? 0) / MB : undefined;
  return [
    { encoding: 'UTF8' },
    { locale: 'C.UTF-8' },
    ...(checksums === undefined ? [] : [checksums ? 'data-checksums' : 'no-data-checksums']),
    ...(walSegmentMegabytes === undefined ? [] : [{ 'wal-segsize': String(walSegmentMegabytes) }]),
    ...(sectionOf(plan.compose[node]?.['environment'])['CHAOS_SYNC_FILES'] ? [] : ['no-sync']),
  ];
}
