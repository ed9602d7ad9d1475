import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import { hostOf } from '../../cluster/components/shared-hosts.js';
import { NotPossibleError } from '../../core/errors.js';
import { isSameRef } from '../../infra/remote/remote.js';
import type { Injection } from './fault.js';

/** The part of a step that says how far it reaches. */
interface Reach {
  wholeHost?: boolean | undefined;
  wholeSite?: boolean | undefined;
}

/** The site of a twin's node; undefined where the layout gives it none. */
export function findZone(
  { name }: Pick<StackNode, 'name'>,
  { topology }: Pick<Cluster, 'topology'>,
): string | undefined {
  return topology.services.find((service) => service.name === name)?.zone;
}

/**
 * The nodes that a step hits: its targets, and after them the other programs of their hosts or sites.
 * @throws NotPossibleError for the site of a node that is in none.
 */
export function nodesHit(targets: readonly StackNode[], step: Reach, { topology, nodes }: Cluster): StackNode[] {
  if (step.wholeSite) {
    const zones = targets.map((node) => findZone(node, { topology }));
    const outside = targets[zones.indexOf(undefined)];
    if (outside)
      throw new NotPossibleError(`wholeSite needs a test cluster with sites, and ${outside.name} is in none`);
    return [...new Set([...targets, ...nodes.filter((node) => zones.includes(findZone(node, { topology })))])];
  }
  if (!step.wholeHost) return [...targets];
  const hosts = targets.flatMap(({ name }) => hostOf(topology.services, name) ?? []);
  const beside = nodes.filter(({ name }) => hosts.some((host) => host === hostOf(topology.services, name)));
  return [...new Set([...targets, ...beside])];
}

/** The other nodes in the container or on the host of this one. A twin has none: each program has a container. */
export function nodesBeside(node: StackNode, { nodes }: Pick<Cluster, 'nodes'>): StackNode[] {
  return nodes.filter((other) => other !== node && isSameRef(other.ref, node.ref));
}

/** Whether the loss of one node's host is that of the other too. */
export function sharesHost(a: StackNode, b: StackNode, cluster: Cluster): boolean {
  return nodesHit([a], { wholeHost: true }, cluster).some(({ ref }) => isSameRef(ref, b.ref));
}

/** An injection on a whole container names the other programs there, for which the injector records it too. */
export function withNodesBeside(injection: Injection, cluster: Cluster): Injection {
  const beside = nodesBeside(injection.node, cluster);
  return beside.length === 0 ? injection : { ...injection, alsoHits: beside };
}

/** The injections of a fault on the containers of a step's nodes. It is done once to each. */
export function injectionsOn(
  targets: readonly StackNode[],
  step: object,
  cluster: Cluster,
  inContainer: (node: StackNode) => Injection,
): Injection[] {
  const injections: Injection[] = [];
  for (const node of nodesHit(targets, step, cluster)) {
    if (injections.some(({ alsoHits }) => alsoHits?.includes(node))) continue;
    injections.push(withNodesBeside(inContainer(node), cluster));
  }
  return injections;
}
