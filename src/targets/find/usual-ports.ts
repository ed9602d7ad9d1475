import type { NodeRole } from '../../cluster/components/cluster.js';
import { listTopologies, loadTopology } from '../../cluster/topology/topology.js';

/** The port that a component usually has, by its name in our own topologies. */
export type UsualPort = (role: NodeRole, name: string) => number;

/** Reads them from our own topologies, so that no port is written twice. */
export async function usualPorts(): Promise<UsualPort> {
  const topologies = await Promise.all((await listTopologies()).map(loadTopology));
  const services = topologies.flatMap((topology) => topology.services);
  return (role, name) => {
    const port = services.find((service) => service.role === role && name in service.ports)?.ports[name];
    if (!port) throw new Error(`no topology has a ${role} with a port named ${name}`);
    return port.container;
  };
}
