import { isSameHost } from '../cluster/source/addresses.js';
import type { Findings } from '../cluster/source/section.js';
import type { Source, SourceHost } from '../cluster/source/source.js';
import { BY_DEFAULT } from '../cluster/components/patroni/source/reasons.js';
import type { Programs } from './deployment.js';
import type { Network } from './network.js';

/** Returns the machine, container or pod that the source has at an address. */
export function findSourceHost({ launches, dcsHosts = [] }: Source, address: string): SourceHost | undefined {
  return [...launches.flatMap(({ host }) => host ?? []), ...dcsHosts].find(({ name, addresses }) =>
    [name, ...addresses].some((one) => isSameHost(one, address)),
  );
}

/** Returns the hosts of the twin that a scheduler pins to one machine, or undefined if there are none. */
export function findSharedMachines(
  source: Source,
  { patroni, haproxy, pgbouncer }: Programs,
  network: Network,
  findings: Findings,
): string[][] | undefined {
  const placed = [
    ...[...patroni.instances, ...haproxy.instances, ...pgbouncer.instances]
      .filter(({ isCopy }) => !isCopy)
      .map(({ host, launch }) => ({ host: host.value, machine: launch.host?.machine })),
    ...Object.entries(network.standIns.names)
      .filter(([host]) => /^dcs\d$/.test(host))
      .map(([host, address]) => ({ host, machine: findSourceHost(source, address)?.machine })),
  ];
  const byMachine = new Map<string, Set<string>>();
  for (const { host, machine } of placed)
    if (machine) byMachine.set(machine.name, (byMachine.get(machine.name) ?? new Set<string>()).add(host));
  const isShared = (name: string): boolean => (byMachine.get(name)?.size ?? 0) > 1;
  if (placed.some(({ machine }) => machine?.isLabel && isShared(machine.name)))
    findings.assume('labels in deploy.placement', 'services with the same label run on one machine', BY_DEFAULT);
  const shared = [...byMachine.values()].filter(({ size }) => size > 1).map((hosts) => [...hosts]);
  return shared.length > 0 ? shared : undefined;
}
