import { isDcs } from '../../components/dcs-models.js';
import type { Topology } from '../../components/topology-schema.js';
import { isProxy } from '../custom-haproxy.js';
import { CLOSED_PORT, listMachines, type Address, type Layout } from '../layout.js';
import type { ProgramContainer } from '../programs/containers.js';
import { addressOf } from './variables.js';

export const LOOPBACK = '127.0.0.1';
/** As a topology names them. */
const PORT_NAMES = { postgres: 'postgres', rest: 'rest', pooler: 'pgbouncer', dcs: 'client', closed: '' };

/** The containers that stand for the hosts of a layout. Each program has one, so a shared host has several. */
export class TwinHosts {
  /** By the names of their services. */
  private readonly shared: string[][];
  /** The services that fail together. */
  readonly machines: string[][];

  constructor(
    private readonly services: Topology['services'],
    { sharedHosts = [], sharedMachines = [] }: Layout,
    readonly containers: readonly ProgramContainer[] = [],
  ) {
    const others = containers.flatMap(({ host }) => (sharedHosts.flat().includes(host) ? [] : host));
    const hosts = [...sharedHosts, ...[...new Set(others)].map((host) => [host])].map((programs) => [
      ...new Set([
        ...programs.flatMap((program) => this.serviceOf(program)),
        ...containers.flatMap(({ name, host }) => (programs.includes(host) ? name : [])),
      ]),
    ]);
    this.shared = hosts.filter((names, index) => index < sharedHosts.length || names.length > 1);
    this.machines = listMachines({
      sharedHosts: this.shared,
      sharedMachines: sharedMachines.map((programs) => programs.flatMap((program) => this.beside(program))),
    });
  }

  /** The services on the host of a program, that one first. */
  beside(program: string): string[] {
    const own = this.containers.some(({ name }) => name === program) ? [program] : this.serviceOf(program);
    return [...new Set([...own, ...this.shared.filter((names) => own.some((name) => names.includes(name))).flat()])];
  }

  /** The service that a node reaches at an address; undefined where nothing listens. */
  listener({ host, port }: Address, node: string): string | undefined {
    return this.beside(host === 'loopback' ? node : host).find((name) =>
      this.services.some((service) => service.name === name && PORT_NAMES[port] in service.ports),
    );
  }

  portOf({ port }: Pick<Address, 'port'>): number {
    return this.services.flatMap(({ ports }) => ports[PORT_NAMES[port]] ?? [])[0]?.container ?? CLOSED_PORT;
  }

  /** A program that the stack lacks is nobody. */
  addressOf(host: string): string {
    if (host === 'loopback') return LOOPBACK;
    return addressOf(/^(nobody|vip)\d/.test(host) ? host : (this.serviceOf(host)[0] ?? 'nobody0'));
  }

  /** The address of a host for a program: its container that listens at the port, else the one with that program too. */
  addressFor(host: string, { port, program }: { port: number | undefined; program: string }): string {
    const there = this.beside(host);
    const listens = (name: string): boolean =>
      this.services.some((one) => one.name === name && Object.values(one.ports).some((own) => own.container === port));
    const runs = (name: string): boolean =>
      this.containers.some((one) => one.name === name && one.programs.some((own) => own.program === program));
    const service = there.find(listens) ?? there.find(runs);
    return service === undefined ? this.addressOf(host) : addressOf(service);
  }

  /** "address:port", as a node writes it. */
  endpointOf(address: Address, node: string): string {
    const host = address.host === 'loopback' ? address.host : (this.listener(address, node) ?? address.host);
    return `${this.addressOf(host)}:${this.portOf(address)}`;
  }

  /** The networks from which these hosts come to a node. */
  networksOf(hosts: readonly string[], node: string): string[] {
    const of = (names: readonly string[]): string[] => names.map((name) => `${this.addressOf(name)}/32`);
    const networks = hosts.flatMap((host) => {
      if (host === 'all') return ['0.0.0.0/0', '::/0'];
      if (host === 'proxy') return of(this.services.filter(isProxy).map(({ name }) => name));
      if (host === 'loopback') return [...of([host, ...this.beside(node).slice(1)]), '::1/128'];
      return of([host, ...this.beside(host)]);
    });
    return [...new Set(networks)];
  }

  private serviceOf(program: string): string[] {
    const member = this.services.filter(({ role }) => isDcs(role)).find((_one, index) => program === `dcs${index + 1}`);
    const own = this.services.filter((one) => one === member || one.name === program);
    return (own.length > 0 ? own : this.containers.filter(({ host }) => host === program)).map(({ name }) => name);
  }
}
