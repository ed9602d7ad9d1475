import type { StackNetwork } from '../../cluster/components/cluster.js';
import { readCompose, type ComposeService } from '../../cluster/topology/compose-services.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { addressOf, interpolate, networkVariables } from '../../cluster/topology/twin/variables.js';

/** The name of the network in every compose file of a stack. */
export const STACK_NETWORK = 'cluster';

/**
 * What pins each service to the address that it has in a twin. A host keeps its address when it restarts, and the
 * cluster relies on that: after a cut, only a reset from there frees the replication slot of a killed replica. Podman would give a
 * restarted container a new address, and Docker the lowest free one, which may be that of a node that is down.
 */
export function fixedAddresses(topology: Topology, network: StackNetwork): Record<string, ComposeService> {
  const { services } = readCompose(topology.composeFile);
  const variables = networkVariables(topology, network);
  const pinned = topology.services
    .filter(({ name }) => services[name]?.['networks'] !== undefined)
    .map(({ name }): [string, ComposeService] => [
      name,
      { networks: { [STACK_NETWORK]: { ipv4_address: interpolate(addressOf(name), variables) } } },
    ]);
  return Object.fromEntries(pinned);
}

/** The labels by which Compose takes an existing network for the one that it would have made. */
export function composeLabels(project: string): Record<string, string> {
  return { 'com.docker.compose.project': project, 'com.docker.compose.network': STACK_NETWORK };
}
