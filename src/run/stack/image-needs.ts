import { imageTargetOf } from '../../scenario/clients/drivers.js';
import { clientsOf } from '../../scenario/clients/schema.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { ImageNeeds } from '../../infra/setup/stack-images.js';
import { needsBridge } from '../../cluster/components/vip/bridge-access.js';
import { imageNeeds, type ResolvedStack } from '../../cluster/topology/resolve-stack.js';

/** What these runs need images for: their stacks, their clients, and the clients of their routes. */
export function runImageNeeds(runs: readonly (ResolvedStack & { scenario: Scenario })[]): ImageNeeds[] {
  return runs.flatMap((run) => {
    const { clients, stack } = run.scenario;
    const drivers = [
      ...clientsOf(clients).flatMap(({ driver }) => driver ?? []),
      ...(stack.routes ?? []).flatMap((name) => run.topology.routes[name]?.client ?? []),
    ];
    const needsRoot = run.topology.disks !== undefined || needsBridge(run.topology, stack.routes);
    return imageNeeds([run]).map((needs) => ({ ...needs, besides: drivers.map(imageTargetOf), needsRoot }));
  });
}
