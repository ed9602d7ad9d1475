import { findInstances } from './programs/haproxy/load.js';
import { listServers } from './programs/haproxy/proxy-ports.js';
import { programsOnHostOf } from '../cluster/topology/layout.js';
import { connectPrograms, type Placed } from '../cluster/topology/programs/way.js';
import type { Deployment, Host, Programs } from './deployment.js';

/** Of a cluster and of its DCS. */
const USUAL_SIZE = 3;

/** Joins the programs into a deployment: lists their hosts, and finds the clients' path through them. */
export function assembleDeployment(programs: Programs, dcsSize: number | undefined): Deployment {
  const { layout, portable } = programs.patroni;
  const clientPath = findClientPath(programs);
  const number = (program: 'patroni' | 'dcs', length = USUAL_SIZE): Host['programs'] =>
    Array.from({ length }, (_one, index) => ({ program, host: `${program}${index + 1}` }));
  const { movers, proxies, poolers } = clientPath;
  const all = [...number('patroni', portable.nodes), ...number('dcs', dcsSize), ...movers, ...proxies, ...poolers];
  const findId = ({ host }: { host: string }): string => programsOnHostOf(host, layout)[0] ?? host;
  const hosts = [...new Set(all.map(findId))].map((id) => ({ id, programs: all.filter((one) => findId(one) === id) }));
  return { ...programs, hosts, clientPath, dcsSize };
}

function findClientPath({ patroni, virtualIp, haproxy, pgbouncer }: Programs): Deployment['clientPath'] {
  const entries = pgbouncer.instances.map(({ config }) => config.entries.find(({ use }) => use === 'write'));
  const proxyHosts = new Set([
    ...haproxy.instances.map(({ host }) => host.value),
    ...(haproxy.withoutFile ?? []),
    ...entries.flatMap((entry) => entry?.balancer ?? []),
  ]);
  const proxies = [...proxyHosts].map((host): Placed => ({ program: 'haproxy', host }));
  const poolers = pgbouncer.instances.map(({ host }): Placed => ({ program: 'pgbouncer', host: host.value }));
  const lists = findInstances(haproxy).map(({ config }) => listServers(config, config.file.write.back));
  const servers = lists.length > 0 ? lists.flat() : undefined;
  return connectPrograms({ movers: virtualIp.controllers, proxies, poolers }, { entries, servers }, patroni.layout);
}
