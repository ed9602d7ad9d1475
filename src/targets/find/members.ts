import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import { restOf } from '../../cluster/components/patroni/client.js';
import { listMembers } from '../../cluster/components/patroni/discover.js';
import { memberName, valueAt } from '../../cluster/components/patroni/node-config.js';
import { parseEndpoints } from '../../cluster/source/addresses.js';
import { EnvironmentError, messageOf, NotPossibleError, UsageError } from '../../core/errors.js';
import { getOnce, type Endpoint } from '../../core/http.js';
import type { LibpqParameters } from '../../core/libpq/keywords.js';
import type { Host } from '../inspect/connect.js';
import type { Listener } from '../inspect/survey.js';
import {
  portIn,
  readPatroni,
  readRestTls,
  restLoginOf,
  settingOf,
  superuserOf,
  type Patroni,
} from '../inspect/patroni.js';
import { askPostgres, findAccess, listMemberNames, type Access } from './logins.js';
import type { UsualPort } from './usual-ports.js';
import { refuseModeOf } from '../../cluster/state/kinds/mode.js';

const DIRECT_MS = 2000;

/** A member of the cluster on a named host. */
export interface HostMember extends Patroni {
  node: StackNode;
}

/** Every Patroni on these hosts, of whichever cluster. @throws EnvironmentError `PATRONI_UNREAD` */
export function patronisOn(hosts: readonly Host[]): Promise<Patroni[]> {
  const running = hosts.flatMap((host) =>
    host.programs.filter(({ name }) => name === 'patroni').map((program) => readPatroni(host, program)),
  );
  return Promise.all(running).catch((cause: unknown) => {
    const message = `cannot read the configuration of a Patroni: ${messageOf(cause)}`;
    throw new EnvironmentError(message, { code: 'PATRONI_UNREAD', cause });
  });
}

/** The cluster that is meant: the first of `named` that runs here, or else the only one. @throws UsageError */
export function chooseScope(patronis: readonly Patroni[], named: readonly string[]): string {
  const scopes = [...new Set(patronis.map((patroni) => settingOf(patroni, 'scope')))];
  const scope = named.find((name) => scopes.includes(name)) ?? (scopes.length === 1 ? scopes[0] : undefined);
  if (scope !== undefined) return scope;
  if (scopes.length === 0)
    throw new UsageError('expected Patroni on a host of --ssh, got none', { code: 'NO_PATRONI' });
  throw new UsageError(`expected one cluster on these hosts, got several: ${scopes.join(', ')}`, {
    code: 'TWO_CLUSTERS',
    hint: 'Give the one that you mean first in --allow-faults.',
  });
}

/** Where a port of a host listens, on the address by which ssh reaches the host if it has several. */
export function listenerAt({ listeners, login }: Host, port: number): Listener | undefined {
  const own = listeners.filter((one) => one.port === port);
  return own.find(({ address }) => address === '*' || address === login.serverAddress) ?? own[0];
}

async function reachRest(patroni: Patroni, usual: UsualPort): Promise<PublishedPort> {
  const { host } = patroni;
  const port = portIn(patroni, 'restapi') ?? usual('patroni', 'rest');
  const listener = listenerAt(host, port) ?? { address: '*', port };
  // An allowlist is more likely to admit the host itself than this machine.
  const isListed = ['allowlist', 'allowlist_include_members'].some((key) => valueAt(patroni.values, ['restapi', key]));
  const own = { port, address: listener.address === '*' ? host.login.serverAddress || '*' : listener.address };
  const tls = await readRestTls(patroni);
  const secure = tls && { tls };
  // Patroni logs a traceback for a connection that ends before its TLS handshake.
  const answers = (at: Endpoint): Promise<boolean> =>
    getOnce({ ...at, ...secure }, '/liveness', DIRECT_MS).then(Boolean, () => false);
  return {
    ...(await (isListed ? host.tunnel(own) : host.reach(listener, answers))),
    ...secure,
    ...restLoginOf(patroni),
  };
}

/** The members as nodes, each with its REST API. */
export function membersOf(patronis: readonly Patroni[], usual: UsualPort): Promise<HostMember[]> {
  const members = patronis.map(async (patroni): Promise<HostMember> => {
    const { host, values } = patroni;
    const ports = new Map([['rest', await reachRest(patroni, usual)]]);
    const ip = host.login.serverAddress;
    const advertised = parseEndpoints(valueAt(values, ['postgresql', 'connect_address']));
    const hostNames = [host.name, ...advertised.map((one) => one.host)];
    const name = memberName(values) ?? host.name;
    return { ...patroni, node: { name, role: 'patroni', ref: host.ref, ip, hostNames, ports } };
  });
  return Promise.all(members);
}

/**
 * A member that is not watched could take writes unseen, and a paused cluster does not fail over.
 * @throws UsageError `MEMBER_NOT_NAMED`; and as `refuseModeOf`
 */
export async function requireAllOf(scope: string, members: readonly HostMember[]): Promise<void> {
  if (members.some(({ values }) => 'citus' in values)) {
    throw new NotPossibleError(`${scope} is a Citus cluster, whose groups each have a primary: it cannot be judged`);
  }
  const listed = await Promise.any(members.map(({ node }) => listMembers(restOf(node))));
  const missing = listed.members.filter(({ name }) => !members.some(({ node }) => node.name === name));
  if (missing.length > 0) {
    const names = missing.map(({ name, host = name }) => (host === name ? name : `${name} at ${host}`)).join(', ');
    throw new UsageError(`expected every member of ${scope} to run on a host of --ssh, got none for ${names}`, {
      code: 'MEMBER_NOT_NAMED',
      hint: 'Name its host too. If it is named, its Patroni does not run: a run begins with a healthy cluster.',
    });
  }
  refuseModeOf(scope, listed.isPaused, listed.members);
}

/**
 * Finds a superuser and gives each node its port `postgres`. pg_hba.conf may admit this machine, or only the host's
 * loopback, or only its own address.
 * @throws EnvironmentError `LOGIN`
 */
export async function logIn(members: readonly HostMember[], given: LibpqParameters | undefined): Promise<Access> {
  let access: Access | undefined;
  const names = listMemberNames(members.map(({ node }) => node));
  for (const member of members) {
    const { host, node } = member;
    const port = portIn(member, 'postgresql') ?? 0;
    const listener = listenerAt(host, port) ?? { address: '*', port };
    // At the same port of another address, the host may have another server than an enclosed one.
    const isOwn = (address: string): boolean =>
      !member.program.enclosure ||
      host.listeners.some((one) => one.port === port && ['*', address].includes(one.address));
    const ways = [
      (): Promise<PublishedPort> => host.reach(listener),
      ...['*', ...host.addresses]
        .filter(isOwn)
        .map((address) => (): Promise<PublishedPort> => host.tunnel({ address, port })),
    ];
    const failures: unknown[] = [];
    for (const way of ways) {
      try {
        const postgres = await way();
        const own = { ...node, ports: new Map([...node.ports, ['postgres', postgres]]) };
        if (access) await askPostgres(postgres, access);
        else access = await findAccess([{ node: own, superusers: [superuserOf(member)] }], given, names);
        member.node = own;
        break;
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length < ways.length) continue;
    if (failures[0] instanceof EnvironmentError) throw failures[0];
    throw new EnvironmentError(`cannot log in to PostgreSQL of ${node.name}: ${messageOf(failures[0])}`, {
      code: 'LOGIN',
    });
  }
  if (!access) throw new Error('a cluster without members');
  return access;
}
