import { addressFromEnd } from '../../../core/ipv4.js';
import type { Topology } from '../../components/topology-schema.js';
import { findKey } from '../../../core/node-names.js';

/** A twin's compose file has variables for its addresses, since the engine chooses the subnet at bring-up. */

const nameOf = (what: string): string => `PATRONI_CHAOS_NET_${what.toUpperCase().replaceAll('-', '_')}`;

/** How a compose file refers to a variable. */
export const reference = (variable: string): string => `\${${variable}}`;

export const NETWORK = {
  name: reference(nameOf('name')),
  subnet: reference(nameOf('subnet')),
  gateway: reference(nameOf('gateway')),
};

export const PREFIX_LENGTH = reference(nameOf('prefix-length'));

/** The place of vip1 from the end of the subnet. The other virtual IPs follow it. */
export const VIP_PLACE = 10;
const VIPS = 20;

/** Places from the end of the subnet. Moving addresses come after them, and the engine gives out the first ones. */
const FIRST_PLACE = 32;
const NOBODIES = 64;

/** The address of a service, of vip<n>, or of nobody<n>. */
export function addressOf(host: string): string {
  return reference(nameOf(host.replace(/(?<=^nobody)\d+$/, (number) => String(Number(number) % NOBODIES))));
}

/** The values of these variables on a network. */
export function networkVariables({ services }: Topology, network: typeof NETWORK): Record<string, string> {
  const nobodies = Array.from({ length: NOBODIES }, (_each, index) => `nobody${index}`);
  const addresses = [...services.map(findKey), ...nobodies].map(
    (host, index) => [nameOf(host), addressFromEnd(network.subnet, FIRST_PLACE + index)] as const,
  );
  const own = (['name', 'subnet', 'gateway'] as const).map((key) => [nameOf(key), network[key]] as const);
  const vips = Array.from(
    { length: VIPS },
    (_each, index) => [nameOf(`vip${index + 1}`), addressFromEnd(network.subnet, VIP_PLACE + index)] as const,
  );
  const prefix = [nameOf('prefix-length'), network.subnet.split('/')[1] ?? ''] as const;
  return Object.fromEntries([...own, prefix, ...vips, ...addresses]);
}

/** A text of a compose file as its container gets it. */
export function interpolate(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replace(/\$\$|\$\{(\w+)\}/g, (all, name?: string) =>
    name === undefined ? '$' : (variables[name] ?? all),
  );
}
