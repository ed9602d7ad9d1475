import { isDcs } from '../cluster/components/dcs-models.js';
import { isSameHost } from '../cluster/source/addresses.js';
import { assignHosts, listStatedHosts, type StatedHost } from '../cluster/source/stated-cluster.js';
import { listProgramsOnMachine, type Layout } from '../cluster/topology/layout.js';
import type { Placed } from '../cluster/topology/programs/way.js';
import { listDeclaredNames } from './machines.js';
import type { PlacedNodes } from './programs/patroni/load.js';

/** The hosts of the user's answers, and the stand-ins that are on each. Loading adds the nodes, the DCS, and then the rest. */
export class StatedHosts {
  /** The stated host of each stand-in: patroni1 is on db1. */
  readonly names = new Map<string, string>();

  constructor(readonly hosts: readonly StatedHost[]) {}

  list(program: string): string[] {
    return listStatedHosts(this.hosts, (one) => one === program || (program === 'dcs' && isDcs(one)));
  }

  /** The first stand-in on a host. That is its node, if it has one. */
  findStandIn(name: string): string | undefined {
    return [...this.names].find(([, host]) => host === name)?.[0];
  }

  /** A node that no file names gets the name of its host. */
  placeNodes({ members, network }: Pick<PlacedNodes, 'members' | 'network'>): void {
    const known = members.list();
    const assigned = assignHosts(this.list('patroni'), known, ({ node, name, host }, stated) => {
      const machine = network.machine(node);
      return [name, host, ...machine.addresses, ...listDeclaredNames(machine)].some((one) => isSameHost(one, stated));
    });
    for (const [index, name] of assigned.entries()) {
      if (name === undefined) continue;
      const node = `patroni${index + 1}`;
      this.names.set(node, name);
      network.machine(node).lacksDcs = !this.list('dcs').includes(name);
      if (index < known.length) continue;
      members.add({ name, host: name });
      network.machine(node).alias ??= name;
    }
  }

  /** Returns the host of each member, followed by those of the members that no file names. */
  placeMembers(members: readonly { host: string; node: string | undefined }[]): (string | undefined)[] {
    const assigned = assignHosts(this.list('dcs'), members, ({ host, node }, stated) =>
      node === undefined ? isSameHost(host, stated) : this.names.get(node) === stated,
    );
    for (const [index, name] of assigned.entries()) if (name !== undefined) this.names.set(`dcs${index + 1}`, name);
    return assigned;
  }

  /** Places the programs whose source has given them a host, such as a container, on the stated machines. */
  placePrograms(programs: readonly Placed[], layout: Layout, nameHost: (host: string) => string | undefined): void {
    const findStated = (host: string): string | undefined =>
      listProgramsOnMachine(host, layout).flatMap((one) => this.names.get(one) ?? [])[0];
    for (const [program, same] of Map.groupBy(programs, (one) => one.program)) {
      const hosts = same.map(({ host }) => host);
      const fits = (host: string, stated: string): boolean => (findStated(host) ?? nameHost(host)) === stated;
      const assigned = assignHosts(this.list(program), hosts, fits);
      for (const [index, host] of hosts.entries()) {
        const name = findStated(host) ?? assigned[index];
        if (name !== undefined) this.names.set(host, name);
      }
    }
  }

  /** Returns the groups of stand-ins that share a stated host, and that the layout has apart. */
  listMachines(layout: Layout): string[][] {
    return [...Map.groupBy(this.names.keys(), (one) => this.names.get(one)).values()].filter(
      ([first = '', ...others]) => others.some((one) => !listProgramsOnMachine(first, layout).includes(one)),
    );
  }
}
