import type { SourceHost } from '../../../cluster/source/source.js';
import type { ContainerLaunch } from './read-container.js';

const EQUALITY = /^\s*(node\.hostname|node\.id|(?:node|engine)\.labels\.[^\s=!]+)\s*==\s*(\S.*?)\s*$/i;

/**
 * Tells each container's host the machine to which `deploy.placement.constraints` pins it. A host name or an ID is one
 * machine. So is a label, unless two containers of one program have it: Swarm then spreads them over its machines.
 */
export function pinToMachines(launches: readonly ContainerLaunch[]): void {
  const isOfPool = (constraint: string): boolean => {
    const programs = launches.filter((one) => listEqualities(one).includes(constraint)).map(({ program }) => program);
    return new Set(programs).size < programs.length;
  };
  const findMachine = (launch: ContainerLaunch): SourceHost['machine'] => {
    const all = listEqualities(launch);
    const exact = all.find((one) => /^node\.(hostname|id)==/.test(one));
    const name = exact ?? all.find((one) => !isOfPool(one));
    return name === undefined ? undefined : { name, isLabel: exact === undefined };
  };
  for (const launch of launches) if (launch.host) launch.host.machine ??= findMachine(launch);
}

/** Swarm compares without regard to case. */
function listEqualities({ service }: ContainerLaunch): string[] {
  const constraints = service.config.deploy?.placement?.constraints ?? [];
  const equalities = constraints.flatMap((constraint) => {
    const [, key, value] = EQUALITY.exec(constraint) ?? [];
    return key === undefined ? [] : `${key}==${value}`.toLowerCase();
  });
  return [...new Set(equalities)].toSorted();
}
