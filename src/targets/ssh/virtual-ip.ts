import { notOnHosts, type HostAction } from '../scripts/action.js';
import { restoring, unitOf } from '../scripts/programs.js';
import type { DrillHost } from './hosts.js';
import { failWith } from '../../core/command-failure.js';

/** Stops the programs of a host that move virtual IPs. `begin` goes before the host's cut, and `finish` after it. */
interface Withdrawal extends Pick<HostAction, 'undo' | 'left' | 'alsoStops' | 'withdraws'> {
  begin: string;
  finish: string;
}

/**
 * A keepalived that hears no peer takes the address, and announces it by ARP, which no rule of ours sees. So a host
 * that is cut off gives up its virtual IPs until the heal. Undefined where it has none.
 * @throws NotPossibleError where that cannot be done safely.
 */
export function withdrawVirtualIps(host: DrillHost): Withdrawal | undefined {
  const { name, programs } = host;
  const movers = programs.filter(({ virtualIps }) => virtualIps);
  if (movers.length === 0) return undefined;
  const unread = movers.find(({ virtualIps = [] }) => virtualIps.length === 0);
  if (unread) throw notOnHosts(`the virtual IP of ${unread.name} on ${name} is not known, so ${name} could keep it`);
  const addresses = movers.flatMap(({ virtualIps = [] }) => virtualIps);
  refuseSshAtVirtualIp(host);
  const units = movers.map(unitOf).join(' ');
  const held = `for ip in ${addresses.join(' ')}; do ip -o address show to $ip; done`;
  return {
    ...restoring(movers),
    withdraws: true,
    begin: `systemctl stop --no-block ${units}`,
    // vip-manager may leave its address behind.
    finish: `systemctl stop ${units}
${held} | while read -r x device x address x; do ip address del "$address" dev "$device"; done
held=$(${held}); [ -z "$held" ] || ${failWith('it keeps a virtual IP: $held')}`,
  };
}

/** @throws NotPossibleError where the undo of a fault that moves the virtual IP would reach another host. */
export function refuseSshAtVirtualIp({ name, programs, sshAddress = '' }: DrillHost): void {
  if (programs.some(({ virtualIps }) => virtualIps?.includes(sshAddress)))
    throw notOnHosts(`ssh reaches ${name} at the virtual IP ${sshAddress}, which would move to another host`);
}
