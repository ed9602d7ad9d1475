import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import type { TopologyRoute } from '../../cluster/components/topology-routes.js';
import type { KubeAccess } from '../../infra/remote/kube/kubectl.js';
import { aliasOf, type Entry, type LoadLogin, type Logins } from '../find/load-login.js';
import { describeLogin } from '../find/route-notes.js';
import type { Host } from '../inspect/connect.js';
import type { GivenAccess } from '../shared/target.js';
import { enterFromMembers, requireOwnService } from './check-services.js';
import { chooseServices, entrancesOf, poolerBehind, type Routing, type Service } from './services.js';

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
  /** The port of this machine that leads to an address through the client pod. */
  tunnel: (address: string, port: number) => Promise<number>;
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
      const port: PublishedPort = { host: '127.0.0.1', port: local, container };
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
