import { isIP } from 'node:net';
import { LOOPBACK, parseHost, parseSubnet, type Subnet } from '../../../../cluster/source/addresses.js';
import { SERVICES, type Machine } from '../../../machines.js';
import type { Network } from '../../../network.js';

/** A source takes an address from 198.18.0.0/15 where it does not know the host's own. */
export const INVENTED = /^198\.1[89]\./;

/** Returns the address at which Ansible reaches a node's host, if the host may have another one of its own. */
export function findInventoryAddress({ launch, onHost, addresses }: Machine): string | undefined {
  if (onHost || !launch?.host || !addresses.some((one) => INVENTED.test(one))) return undefined;
  return launch.host.addresses.find((one) => isIP(one) !== 0 && !INVENTED.test(one));
}

/** The stand-ins that an entry surely matches, and those for which the files do not decide it. */
export interface Coverage<T = string> {
  sure: T[];
  maybe: T[];
}

/** The hosts that an address of pg_hba or of the allowlist covers, in the file of `own`. */
export function hostsCovered(written: string, own: Machine, network: Network): Coverage {
  if (written === 'all') return { sure: ['all'], maybe: [] };
  const subnet = parseSubnet(written);
  const answers = network.machines.map((one) =>
    subnet ? isInSubnet(one, subnet, written, network) : hasName(one, written, own, network),
  );
  const nodesWith = (answer: boolean | undefined): string[] =>
    network.machines.filter((_one, index) => answers[index] === answer).map(({ node }) => node);
  if (subnet?.size === 'all' && answers.every(Boolean)) return { sure: ['all'], maybe: [] };
  const hasIpv6 = own.postgres.listens.some(({ host }) => host === '*' || isIP(host) === 6);
  const hasLoopback = subnet
    ? subnet.has(LOOPBACK) || (hasIpv6 && subnet.has('::1'))
    : /^same(host|net)$/.test(written) || parseHost(written) === LOOPBACK;
  const isPlaceholder = !subnet && parseHost(written) === undefined;
  return {
    sure: [...(hasLoopback ? ['loopback'] : []), ...nodesWith(true)],
    maybe: [...(isPlaceholder ? ['loopback'] : []), ...nodesWith(undefined)],
  };
}

function isInSubnet(machine: Machine, subnet: Subnet, written: string, network: Network): boolean | undefined {
  const [base = ''] = written.split('/');
  const addresses = machine.addresses.filter((one) => isIP(one) !== 0);
  if (addresses.some(subnet.has)) return true;
  if (
    subnet.size !== 'all' &&
    parseHost(base) !== LOOPBACK &&
    !INVENTED.test(base) &&
    machine.launch?.host &&
    !machine.onHost &&
    addresses.some((one) => INVENTED.test(one)) &&
    // A line for the inventory's address of another node shows that the nodes use those addresses.
    !network.machines.some((one) => subnet.has(findInventoryAddress(one) ?? LOOPBACK))
  )
    return undefined;
  if (subnet.size === 'all') return addresses.length === 0 && (isIP(base) === 4 || undefined);
  if (parseHost(base) === LOOPBACK) return network.isTrial;
  // Behind NAT, connections come from an address that no file has.
  if (network.machines.some((one) => SERVICES.some((service) => network.isForwarded(one, service)))) return undefined;
  return addresses.length > 0 || (subnet.size === 'one' && network.at(base).length > 0) ? false : undefined;
}

function hasName(machine: Machine, written: string, own: Machine, network: Network): boolean | undefined {
  const isBeside = machine === own || own.addresses.some((one) => machine.addresses.includes(one));
  if (written === 'samehost') return isBeside;
  if (written === 'samenet') return isBeside || undefined;
  const host = parseHost(written);
  if (host === undefined) return undefined;
  if (host.startsWith('.')) return machine.addresses.some((one) => one.endsWith(host)) || undefined;
  const named = network.named(host);
  return named.length > 0 || host === LOOPBACK ? named.includes(machine) : undefined;
}

/**
 * What an entry of the file of `source` covers on `node`, whose own file is not given. That file may be the same, or
 * list the respective other nodes.
 */
export function mirrored({ sure, maybe }: Coverage, source: string, node: string): Coverage {
  const swap = (host: string): string => ({ [source]: node, [node]: source })[host] ?? host;
  const both = sure.filter((host) => sure.includes(swap(host)));
  const any = [...sure, ...maybe].flatMap((host) => [host, swap(host)]);
  return { sure: both, maybe: any.filter((host) => !both.includes(host)) };
}
