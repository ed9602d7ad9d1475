import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { Server } from '../cluster/components/haproxy/servers.js';
import type { Address } from '../cluster/topology/layout.js';
import { isSameHost, LOOPBACK, parseHost, type Endpoint } from '../cluster/source/addresses.js';
import {
  hasOtherPort,
  isTrial,
  ownAddresses,
  readMachine,
  SERVICES,
  type Machine,
  type ServiceName,
} from './machines.js';
import { StandIns } from './stand-ins.js';
import { Graph } from './graph.js';
import type { StatedCluster } from '../cluster/source/stated-cluster.js';

/** The nodes of the user's cluster, and which of them is at an address. */
export class Network {
  readonly standIns = new StandIns();
  readonly graph = new Graph();
  readonly machines: Machine[];
  readonly isTrial: boolean;

  /** `servers` are those of HAProxy's port for writes. A virtual IP is no node's own address. */
  constructor(
    machines: readonly Machine[] = [],
    private readonly servers: readonly Server[] = [],
    readonly virtualIps: readonly string[] = [],
    private readonly others: { proxyHosts?: readonly string[]; stated?: StatedCluster['addresses'] } = {},
  ) {
    this.isTrial = isTrial(machines, servers);
    this.machines = machines.map((one) => ({
      ...one,
      addresses: [...(this.isTrial ? [LOOPBACK] : []), ...ownAddresses(one, machines, servers)].filter(
        (host) => !virtualIps.includes(host),
      ),
    }));
  }

  /** Adds a node that has no file. */
  machine(node: string): Machine {
    const known = this.machines.find((one) => one.node === node);
    if (known) return known;
    const added = { ...readMachine(node), addresses: this.isTrial ? [LOOPBACK] : [] };
    this.machines.push(added);
    return added;
  }

  /** The nodes on the host with that address. */
  at(written: string): Machine[] {
    const host = parseHost(written) ?? '';
    return this.machines.filter(({ addresses }) => addresses.some((one) => isSameHost(one, host)));
  }

  /** As `at`; else the node whose name or alias it is, or to which the user's answers give it. */
  named(host: string): Machine[] {
    const findNamed = (wanted: string): Machine[] =>
      this.machines.filter(({ name, alias, onHost }) =>
        [name, alias, onHost?.host.name, ...(onHost?.host.addresses ?? [])].some(
          (one) => one && isSameHost(one.toLowerCase(), wanted.toLowerCase()),
        ),
      );
    const stated = this.listStatedOwners(host).flatMap(findNamed);
    return [this.at(host), stated, findNamed(host)].find(({ length }) => length > 0) ?? [];
  }

  /** Returns the names of the hosts to which the user's answers give an address. */
  listStatedOwners(written: string): string[] {
    const host = parseHost(written) ?? written;
    return Object.entries(this.others.stated ?? {}).flatMap(([name, addresses]) =>
      addresses.some((one) => isSameHost(one, host)) ? name : [],
    );
  }

  /** What listens at a port of a node; undefined where its file does not tell. */
  serviceAt(machine: Machine, port: number | undefined, wanted: ServiceName): Address['port'] | undefined {
    const found = [wanted, ...SERVICES].find((service) => this.portsOf(machine, service).includes(port ?? 0));
    return found ?? (port && this.portsOf(machine, wanted).length > 0 ? 'closed' : undefined);
  }

  /** Where the address leads that a node announces. */
  announcedBy(machine: Machine, service: ServiceName): Address | undefined {
    const { announces } = machine[service];
    if (!announces) return undefined;
    if (this.announcesProxy(machine) && service === 'postgres') return undefined;
    // Replicas do find the leader's PostgreSQL at a virtual IP. Each node's REST API has to be reached in any role.
    if (this.virtualIps.includes(announces.host) ? service === 'postgres' : this.isVirtual(announces)) return undefined;
    const there = this.at(announces.host).toSorted((a, b) => Number(b === machine) - Number(a === machine));
    const owner = there.find((one) => this.serviceAt(one, announces.port, service) === service) ?? there[0];
    return {
      host: owner?.node ?? (announces.host === LOOPBACK ? 'loopback' : this.standIns.nameOf('nobody', announces.host)),
      port: this.serviceAt(owner ?? machine, announces.port, service) ?? service,
    };
  }

  /** Whether a node announces its PostgreSQL at a proxy on another host, through which replicas reach the leader. */
  announcesProxy({ postgres: { announces }, addresses }: Machine): boolean {
    return !!announces && !!this.others.proxyHosts?.includes(announces.host) && !addresses.includes(announces.host);
  }

  /** Whether all nodes announce this endpoint, although each has an address of its own. */
  isVirtual({ host, port }: Endpoint): boolean {
    const given = this.machines.filter(({ file }) => file);
    const announcesIt = (one: Machine): boolean =>
      SERVICES.some((service) => isDeepStrictEqual(one[service].announces, { host, port }));
    const hasOwn = ({ addresses }: Machine): boolean => addresses.some((one) => one !== host);
    return host !== LOOPBACK && given.length > 1 && given.every((one) => announcesIt(one) && hasOwn(one));
  }

  /** Whether a node announces another address or port than it listens at, and nothing shows that to be a mistake. */
  isForwarded(machine: Machine, service: ServiceName): boolean {
    const { listens, announces } = machine[service];
    if (!announces || this.isTrial || !machine.addresses.includes(announces.host)) return false;
    const isOther = ({ host }: Endpoint): boolean =>
      machine.addresses.includes(host) && isIP(host) !== 0 && isIP(announces.host) !== 0 && host !== announces.host;
    if (!hasOtherPort(machine, service)) return listens.length > 0 && listens.every(isOther);
    if (SERVICES.some((other) => machine[other].listens[0]?.port === announces.port)) return false;
    if (this.at(announces.host).length > 1) return true;
    const used = this.servers
      .filter(({ host }) => parseHost(host) === announces.host)
      .map(({ port, checkPort }) => (service === 'rest' ? Number(checkPort) : port));
    if (used.includes(listens[0]?.port)) return false;
    const others = this.machines.filter((one) => one !== machine && one.file);
    return others.length === 0 || others.some((one) => hasOtherPort(one, service));
  }

  private portsOf(machine: Machine, service: ServiceName): number[] {
    const { listens, announces } = machine[service];
    const reached = listens.length === 0 || this.isForwarded(machine, service) ? announces : listens[0];
    return reached?.port === undefined ? [] : [reached.port];
  }
}
