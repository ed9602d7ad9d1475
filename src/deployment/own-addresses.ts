import { isIP } from 'node:net';
import type { Findings } from '../cluster/source/section.js';
import type { Source } from '../cluster/source/source.js';
import { findInventoryAddress, INVENTED } from './programs/patroni/layout/coverage.js';
import type { PlacedNodes } from './programs/patroni/load.js';
import type { StatedHosts } from './stated-hosts.js';

/**
 * Ansible may reach a host at another address than the one that its facts would tell. Gives each node the address of the
 * user's answers, and notes the guess about the others.
 */
export function stateAddresses(
  { stated }: Source,
  { network, members }: PlacedNodes,
  statedHosts: StatedHosts | undefined,
  findings: Findings,
): void {
  for (const machine of network.machines) {
    const name = statedHosts?.names.get(machine.node) ?? members.list().find(({ node }) => node === machine.node)?.name;
    const address = Object.entries(stated?.addresses ?? {}).find(([host]) => host === name)?.[1];
    if (address === undefined) continue;
    const isReplaced = (one: string): boolean =>
      isIP(one) !== 0 && INVENTED.test(one) && !!findInventoryAddress(machine);
    machine.addresses = [...new Set([...machine.addresses.filter((one) => !isReplaced(one)), address])];
  }
  if (network.machines.some(findInventoryAddress))
    findings.assume("the hosts' own addresses", 'pg_hba admits them; the inventory only tells where Ansible connects', {
      kind: 'premise',
      guess: 'addresses',
    });
}
