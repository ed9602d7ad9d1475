import { portOf, patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { traitsOf, faultOf } from '../../scenario/faults/registry.js';
import { listFaults } from '../../scenario/file/steps.js';
import { createTunnel } from '../../targets/stack/engine-tunnel.js';
import type { RunState } from '../run-state.js';
import type { Targets } from './targets.js';

/** Our clients and our observers both arrive at a node's published ports. A cut has to tell them apart. */

/** The ports of a node's container at which the routes of the run end, unless the direct probe comes the same way. */
export function listClientPorts(node: StackNode, { readWrite, readOnly, routes, direct }: Targets): number[] {
  const ends = [readWrite, readOnly, ...routes.flatMap((route) => [route.readWrite, route.readOnly])];
  const isUsed = (port: number): boolean => ends.some(({ hosts }) => hosts.some((host) => host.port === port));
  return [...node.ports.values()]
    .filter(({ port }) => isUsed(port) && port !== direct[node.name]?.port)
    .map(({ container }) => container);
}

/**
 * Where clients connect to PostgreSQL itself and the run may cut a node off, returns the targets with another way for
 * the direct probe: a tunnel whose connections come from reserved ports, which a cut spares. A rootless engine has none.
 */
export async function separateProbe(run: RunState, cluster: Cluster, targets: Targets): Promise<Targets> {
  const { engine, project, scenario, liveSteps } = run.options;
  const members = patroniNodes(cluster);
  const isShared = members.some((node) =>
    listClientPorts(node, { ...targets, direct: {} }).includes(portOf(node, 'postgres').container),
  );
  const mayCut =
    liveSteps !== undefined ||
    listFaults(scenario.steps).some(
      (step) => faultOf(step).effect?.(step).kind === 'cut' && traitsOf(step).takesNodeAway,
    );
  if (!engine || engine.isRootless || project || !isShared || !mayCut) return targets;
  const tunnel = await createTunnel(engine, cluster, 'root');
  run.cleanup.add("the direct probe's tunnel", () => tunnel.close());
  await tunnel.start();
  const direct = { ...targets.direct };
  for (const node of members) {
    const port = await tunnel.tunnel(node.ip, portOf(node, 'postgres').container, cluster.network.gateway);
    const published = targets.direct[node.name];
    if (published) direct[node.name] = { ...published, host: '127.0.0.1', port };
  }
  return { ...targets, direct };
}
