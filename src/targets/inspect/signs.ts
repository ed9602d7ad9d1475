import type { RunningCluster } from '../../cluster/components/patroni/discover.js';
import { memberName } from '../../cluster/components/patroni/node-config.js';
import { portIn, type Patroni } from './patroni.js';

/** What tells this cluster's servers from others in the same proxy. */
export interface Signs {
  /** Of its members and their hosts. */
  names: readonly string[];
  /** Of their PostgreSQL and REST API. */
  ports: readonly number[];
  /** Those that only other clusters have on the named hosts. */
  foreignPorts: readonly number[];
}

export function signsOf(own: readonly Patroni[], all: readonly Patroni[], cluster: RunningCluster | undefined): Signs {
  const portsOf = (some: readonly Patroni[]): number[] =>
    some.flatMap((one) => [portIn(one, 'restapi') ?? [], portIn(one, 'postgresql') ?? []].flat());
  return {
    names: [
      ...own.flatMap(({ host, values }) => [host.name, ...host.addresses, memberName(values) ?? '']),
      ...(cluster?.members ?? []).flatMap(({ name, host }) => [name, host ?? name]),
    ],
    ports: portsOf(own),
    foreignPorts: portsOf(all).filter((port) => !portsOf(own).includes(port)),
  };
}
