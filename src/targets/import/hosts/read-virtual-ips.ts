import { scalarText } from '../../../cluster/components/patroni/values.js';
import type { VirtualIp, Written } from '../../../cluster/components/vip/virtual-ip.js';
import type { Host } from '../../inspect/connect.js';
import type { HostProgram } from '../../inspect/survey.js';
import { readVirtualIps } from '../../inspect/virtual-ips.js';
import { Unread } from './host-files.js';
import type { Patroni } from './read-node.js';

/** The addresses of a keepalived or a vip-manager, but for one that follows the leader of `strangers`. @throws Unread */
export async function readVirtualIpsOf(
  host: Host,
  program: HostProgram,
  strangers: readonly Patroni[],
): Promise<VirtualIp[]> {
  const found = (await readVirtualIps(host.remote, program)) ?? [];
  if (found.length === 0) throw new Unread(`no address was found for the ${program.name} on ${host.name}`);
  const onHost = (one: Written): Written => ({ ...one, path: `${host.name}:${one.path}` });
  return found.flatMap((one): VirtualIp[] => {
    const address = onHost(one.address);
    if ('tracks' in one) return [{ ...one, address, routerId: one.routerId && onHost(one.routerId) }];
    if (strangers.some(({ values }) => one.key?.value.split('/').includes(scalarText(values['scope'])))) return [];
    return [{ ...one, address, key: one.key && onHost(one.key), value: one.value && onHost(one.value) }];
  });
}
