import { isIP } from 'node:net';
import { valuesOf, type ConfigSection } from '../../cluster/components/haproxy/config-file.js';
import {
  boundPorts,
  listenersOf,
  writeListenersOf,
  type Listener,
} from '../../cluster/components/haproxy/listeners.js';
import { isSameNode, serversOf, type Server } from '../../cluster/components/haproxy/servers.js';

/** What tells this cluster's servers from others in the same HAProxy. */
export interface ClusterSigns {
  /** The names and addresses of its members and their hosts. */
  names: readonly string[];
  /** The ports that only other clusters have on the same hosts. */
  foreignPorts: readonly number[];
  /** Whether `names` has every address of the members. */
  hasAllAddresses: boolean;
}

/** The ports of an HAProxy that must not get this cluster's login. */
export interface OtherPorts {
  /** They may lead to another cluster, so no search tries them. */
  barred: number[];
  /** Those of them that certainly do. */
  foreign: number[];
}

/** Goes by the surest sign that any port for databases shows: an address, a server's name, or being the only cluster. */
export function portsOfOthers(sections: readonly ConfigSection[], signs: ClusterSigns): OtherPorts {
  const { names, foreignPorts, hasAllAddresses } = signs;
  const all = listenersOf(sections);
  const isOnForeignPort = ({ checkPorts }: Listener): boolean =>
    checkPorts.every((port) => foreignPorts.includes(Number(port)));
  const having = (sign: (server: Server) => boolean): Listener[] =>
    all.filter((one) => !isOnForeignPort(one) && one.servers.some(sign));
  const mayBeOurs = ({ host }: Server): boolean => !hasAllAddresses || isIP(host) === 0;
  const byAddress = having(({ host }) => names.includes(host));
  const byName = having((server) => names.includes(server.name) && mayBeOurs(server));
  const [first, ...others] = writeListenersOf(sections);
  const isOneCluster = others.every(({ servers }) =>
    servers.some((one) => first?.servers.some((own) => isSameNode(one, own))),
  );
  const named = [...byAddress, ...byName];
  const ours = [byAddress, byName, isOneCluster ? having(mayBeOurs) : []].find((some) => some.length > 0) ?? [];
  // A frontend with rules may lead elsewhere than to its usual backend.
  const isForeign = (one: Listener): boolean =>
    valuesOf([one.front], 'use_backend').length === 0 &&
    (isOnForeignPort(one) || (named.length > 0 && !named.includes(one)));
  const portsOf = (some: readonly Listener[]): number[] => some.flatMap(({ front }) => boundPorts(front));
  return { barred: portsOf(all.filter((one) => !ours.includes(one))), foreign: portsOf(all.filter(isForeign)) };
}

/** Whether it also leads to other hosts than those of `own`, as for another cluster or a web service. */
export function servesOthers(sections: readonly ConfigSection[], own: Listener): boolean {
  const isOurs = (server: Server): boolean => own.servers.some((one) => isSameNode(server, one));
  return sections.map((one) => serversOf(one, sections)).some((servers) => servers.length > 0 && !servers.some(isOurs));
}
