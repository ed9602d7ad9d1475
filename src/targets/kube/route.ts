import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import type { TopologyRoute } from '../../cluster/components/topology-routes.js';
import type { KubeAccess } from '../../infra/remote/kube/kubectl.js';
import { aliasOf, type Entry, type LoadLogin, type Logins, type Entrance, type Failure } from '../find/load-login.js';
import { describeLogin } from '../find/route-notes.js';
import type { Host } from '../inspect/connect.js';
import type { GivenAccess } from '../shared/target.js';
import { chooseServices, entrancesOf, poolerBehind, type Routing, type Service, type ServicePort } from './services.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { retry } from '../../core/wait.js';
import { formatMapping } from '../shared/map-option.js';

/** The way of the load on Kubernetes. */
interface ServiceRoute {
  /** The Services, with ports that lead to them through the client pod. */
  nodes: StackNode[];
  route: TopologyRoute;
  logins: Logins;
  pooler: ReturnType<typeof poolerBehind>;
  routeNotes: string[];
  /** Logs in again from the client pod, once that runs. @throws as requireOwnService */
  check: (signal?: AbortSignal) => Promise<void>;
}

interface Search extends Pick<GivenAccess, 'map'> {
  routing: Routing;
  login: LoadLogin;
  members: readonly Pick<Host, 'tunnel'>[];
  access: KubeAccess;
  /** The private socket that leads to an address through the client pod. */
  tunnel: (address: string, port: number) => Promise<string>;
}

const USES = ['write', 'read'] as const;

export function nodeWithoutPod(access: KubeAccess, name: string, role: StackNode['role']): StackNode {
  return { name, role, ref: { via: 'kube', id: `${access.namespace}/${name}`, access }, ip: '', ports: new Map() };
}

/** Chooses among the Services and tries the load's login there. Changes nothing. @throws as enterFromMembers */
export async function findRoute(services: readonly Service[], search: Search): Promise<ServiceRoute> {
  const { routing, map, login, members, access, tunnel } = search;
  const chosen = chooseServices(services, routing, map);
  const write = await enterFromMembers(chosen.write, login, members);
  const entries = { write, read: await enterFromMembers(chosen.read, login, members, write?.database) };
  const logins = await login.logins(write, entries.read);
  const ends = await Promise.all(
    USES.map(async (use) => {
      const { address, port: container, ...service } = chosen[use];
      const local = await tunnel(address, container);
      const port: PublishedPort = { host: local, port: container, container };
      return { ...service, use, address, port, label: `${service.name}:${container}` };
    }),
  );
  const names = [...new Set(ends.map(({ name }) => name))];
  const [service, ...standbys] = names;
  const end = (port: string, entry: Entry | undefined): TopologyRoute['write'] => ({
    ...{ port, targetSessionAttrs: 'any', loadBalanceHosts: 'disable' },
    ...(entry && aliasOf(entry)),
  });
  const unused = entrancesOf(services, routing).filter((one) => !ends.some(({ label }) => label === one));
  const untried = [...new Set(ends.filter(({ use }) => !entries[use]).map(({ label }) => label))];
  return {
    nodes: names.map((name) => ({
      ...nodeWithoutPod(access, name, 'client'),
      ports: new Map(ends.filter((one) => one.name === name).map(({ use, port }) => [use, port])),
    })),
    route: {
      ...{ router: 'kube-service', service, ...(standbys.length > 0 && { standbys }) },
      ...{ write: end('write', entries.write), read: end('read', entries.read) },
    },
    logins,
    pooler: poolerBehind(chosen.write, services, routing),
    routeNotes: [
      `the load writes to ${ends.map(({ label }) => label).join(' and reads from ')}, ${describeLogin(logins)}`,
      ...(unused.length > 0
        ? [`it does not connect to ${unused.join(', ')}; --via SERVICE:PORT chooses the route`]
        : []),
      ...untried.map((label) => `${label} answers no member's pod; the pod of the load tries it before any write`),
    ],
    check: async (signal) => {
      for (const one of ends) await requireOwnService(one, { login, logins }, signal);
    },
  };
}

/**
 * Logs in through a Service from the members' pods, which changes nothing. Undefined if none of them gets an answer: a
 * NetworkPolicy may admit only clients there.
 * @throws as LoadLogin.errorOf, if it refuses the login or leads to another cluster.
 */
async function enterFromMembers(
  service: ServicePort,
  login: LoadLogin,
  members: readonly Pick<Host, 'tunnel'>[],
  database?: string,
): Promise<Entry | undefined> {
  const at = entranceOf(service, database);
  const tried = await Promise.all(members.map(async ({ tunnel }) => login.enter(await tunnel(service), at)));
  const failures = tried.filter((one) => 'kind' in one);
  const entry = tried.find((one) => 'backend' in one);
  const failure = failures.find(({ kind }) => (entry ? kind === 'foreign' : kind !== 'silent'));
  if (failure) throw errorAt(service, failure, login);
  return entry;
}

/**
 * Logs in through a Service from the pod of the load, before anything is written, and notes on `port` whether it has TLS.
 * @throws EnvironmentError `LOGIN`; UsageError `MAP`
 */
async function requireOwnService(
  { port, ...service }: Omit<ServicePort, 'port'> & { port: PublishedPort },
  { login, logins }: { login: LoadLogin; logins: Logins },
  signal?: AbortSignal,
): Promise<void> {
  const own = { ...service, port: port.container };
  const enter = async (): Promise<Entry | Failure> => {
    const entry = await login.enter(port, entranceOf(own, logins.load.database));
    if ('kind' in entry && entry.kind === 'silent') throw new Error(entry.reason);
    return entry;
  };
  const entry = await retry('a session', enter, signal).catch((cause: unknown) => {
    signal?.throwIfAborted();
    throw new EnvironmentError(`cannot log in through ${own.name}:${own.port}: ${messageOf(cause)}`, {
      code: 'LOGIN',
      hint: 'A NetworkPolicy has to admit pods with the label app.kubernetes.io/name=patroni-chaos.',
    });
  });
  if ('kind' in entry) throw errorAt(own, entry, login);
  port.needsTls = entry.access.needsTls;
}

function entranceOf({ name: host, port, isKnown, given }: ServicePort, database: string | undefined): Entrance {
  return { host, port, isKnown, database: given?.database ?? database };
}

function errorAt({ name: host, port, given }: ServicePort, failure: Failure, login: LoadLogin): Error {
  return login.errorOf(failure, { host, port }, given ? formatMapping(given) : `the Service ${host}`);
}
