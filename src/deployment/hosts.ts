import { isIP } from 'node:net';
import { basename, dirname } from 'node:path';
import { programsOnHostOf, type Layout } from '../cluster/topology/layout.js';
import { isLocal, isSameHost, LOOPBACK, parseHost } from '../cluster/source/addresses.js';
import type { Machine, ServiceName } from './machines.js';
import type { Network } from './network.js';
import type { Origin, Sourced } from '../cluster/source/origin.js';
import type { StatedHosts } from './stated-hosts.js';
import type { Launch, SourceHost } from '../cluster/source/source.js';

const MOST_OF_A_KIND = 8;

/** How a program finds the host of a launch whose source and path do not tell it. */
interface Clues<Item> {
  /** Each returns the host that a launch's own settings point to. The surest comes first. */
  signs?: readonly ((item: Item) => string | undefined)[];
  /** Returns the assumed host, given those that have the program already. By default it is a new one. */
  guess?: (item: Item, taken: readonly string[]) => string | undefined;
}

/** The hosts of the twin by the user's addresses and names, and the stand-ins of virtual IPs and of other words. */
export class Hosts {
  readonly nodes: string[];
  private readonly learned = new Map<string, string>();
  private readonly seen = new Map<string, string[]>();
  private readonly reachedAs = new Map<string, string>();
  /** Hosts by what tells their files from those of other hosts: `lb2` of lb2/keepalived.conf. */
  private readonly labelled = new Map<string, string>();
  private readonly sysctls = new Map<string, SourceHost['sysctls']>();
  private proxies = 0;

  constructor(
    readonly network: Network,
    private readonly layout: Layout,
    private readonly stated?: StatedHosts,
  ) {
    this.nodes = Object.keys(layout.nodes).filter((name) => name.startsWith('patroni'));
    const given = network.machines.filter(({ file }) => file);
    const folders = given.map(({ file }) => `${dirname(file?.place().exact ?? '')}/`);
    for (const [index, { node }] of given.entries()) this.label(node, folders[index], folders);
  }

  /**
   * Places all launches of one program, and returns them in their order. A launch's own host counts first, then a name
   * in its path, then the signs. Only a source can put two launches on one host.
   */
  place<Item extends { launch: Launch }>(
    items: readonly Item[],
    { signs = [], guess }: Clues<Item> = {},
  ): (Item & { host: Sourced<string> })[] {
    const getPath = ({ launch }: Item): string => launch.files[0]?.path ?? '';
    const found = new Map<Item, string>();
    for (const item of items) if (item.launch.host) found.set(item, this.reached(item.launch.host));
    const stated = items[0] && this.listStated(items[0].launch);
    const byPath = (item: Item): string | undefined => {
      const host = this.namedByPath(getPath(item));
      // A name in the paths of several launches is that of a common folder.
      return items.some((other) => other !== item && this.namedByPath(getPath(other)) === host) ? undefined : host;
    };
    for (const sign of [byPath, ...signs])
      for (const item of items.filter((one) => !found.has(one))) {
        const host = sign(item);
        if (host !== undefined && ![...found.values()].includes(host) && (stated?.includes(host) ?? true))
          found.set(item, host);
      }
    return items.map((item) => {
      const taken = [...found.values()];
      const answered = stated?.find((host) => !taken.includes(host));
      const value = found.get(item) ?? answered ?? guess?.(item, taken) ?? this.addProxy();
      const origin: Origin = found.has(item)
        ? { kind: 'stated' }
        : answered === undefined
          ? { kind: 'assumption', subject: `the host of ${getPath(item)}`, assumed: value, option: '--ssh HOST' }
          : { kind: 'answer' };
      found.set(item, value);
      if (!item.launch.host) this.label(value, getPath(item), items.map(getPath));
      return { ...item, host: { value, origin } };
    });
  }

  /** The hosts on which the user's answers have the program of a loose file. Undefined: its source or a guess decides. */
  listStated({ program, host }: Launch): string[] | undefined {
    const { stated } = this;
    if (!stated?.list(program).length || host) return undefined;
    return stated.list(program).map((name) => {
      const standIn = stated.findStandIn(name) ?? this.reached({ name });
      if (!stated.names.has(standIn)) stated.names.set(standIn, name);
      this.labelled.set(name.toLowerCase(), standIn);
      return standIn;
    });
  }

  listLabels(): Map<string, string> {
    return new Map([...this.labelled].toReversed().map(([label, host]) => [host, label]));
  }

  private label(host: string, path = '', paths: readonly string[] = []): void {
    const isOwn = (label: string): boolean => paths.filter((one) => listLabels(one).includes(label)).length === 1;
    const label = paths.length > 1 ? listLabels(path).findLast(isOwn) : undefined;
    if (label !== undefined && !this.labelled.has(label)) this.labelled.set(label, host);
  }

  /** The host with that address or name; for a member of the DCS beside a node, the node. */
  at(written: string): string | undefined {
    const host = parseHost(written);
    if (host === undefined || isLocal(host)) return undefined;
    const stated = this.network.listStatedOwners(host).flatMap((name) => this.labelled.get(name.toLowerCase()) ?? []);
    return this.learned.get(host) ?? this.network.named(host)[0]?.node ?? this.membersAt(host)[0] ?? stated[0];
  }

  /** The members of the DCS at an address, or on the host with that stand-in. */
  membersAt(host: string): string[] {
    const beside = programsOnHostOf(host, this.layout);
    return this.members.filter(
      (one) => beside.includes(one) || isSameHost(this.network.standIns.names[one] ?? '', host),
    );
  }

  get members(): string[] {
    return Object.keys(this.network.standIns.names).filter((name) => /^dcs\d$/.test(name));
  }

  /** The node whose name is in one of these words, as `db1` is in `keepalived-db1.conf`. */
  namedIn(...words: (string | undefined)[]): string | undefined {
    const spaced = (text: string): string => ` ${text.toLowerCase().replaceAll(/[^a-z\d]+/g, ' ')} `;
    for (const word of words.filter((one) => one !== undefined)) {
      const found = this.network.machines.filter(({ name, addresses }) =>
        [name, ...addresses, ...addresses.map((one) => (isIP(one) ? one : one.split('.')[0]))].some(
          (one) => one && spaced(word).includes(spaced(one)),
        ),
      );
      if (found.length === 1) return found[0]?.node;
    }
    return undefined;
  }

  namedByPath(path: string): string | undefined {
    const named = this.namedIn(basename(path), ...dirname(path).split('/').reverse().slice(0, 3));
    return named ?? listLabels(path).flatMap((label) => this.labelled.get(label) ?? [])[0];
  }

  /** Whether an address looks like one in the nodes' own network. Then it is not a node's address in a second one. */
  isNearNodes(address: string): boolean {
    const start = (one: string): string => one.replace(/\w*$/, '');
    const own = this.network.machines.flatMap(({ addresses }) => addresses);
    return isIP(address) !== 0 && own.some((one) => isIP(one) !== 0 && start(one) === start(address));
  }

  learn(host: string, written: string | undefined): string {
    const address = written && parseHost(written);
    if (!address) return host;
    this.learned.set(address, host);
    this.network.standIns.names[host] ??= address;
    return host;
  }

  addProxy(): string {
    return `proxy${Math.min((this.proxies += 1), 9)}`;
  }

  /** Returns the host that a source knows by this name, and learns its addresses. */
  reached({ name, addresses = [], sysctls }: Partial<SourceHost> & { name: string }): string {
    // Other hosts may have some of its addresses too, such as that of Docker's bridge.
    const own = addresses.filter((one) => !this.vipAt(one));
    const host =
      this.reachedAs.get(name) ??
      this.network.machines.find(({ onHost }) => onHost?.host.name === name)?.node ??
      [name, ...own].map((one) => this.network.at(one)[0]?.node ?? this.membersAt(one)[0]).find(Boolean) ??
      this.addProxy();
    this.reachedAs.set(name, host);
    if (sysctls) this.sysctls.set(host, sysctls);
    for (const one of [name, ...own]) this.learn(host, one);
    return host;
  }

  /** Whether a program on a host can bind the applications' virtual IP without holding it. Undefined: no source tells. */
  allowsNonlocalBind(host: string): boolean | undefined {
    const family = isIP(this.network.standIns.names['vip1'] ?? '') || 4;
    const value = this.sysctls.get(host)?.get(`net.ipv${family}.ip_nonlocal_bind`);
    return value === undefined ? undefined : value !== 0;
  }

  /** A node's own file, or the one that stands for it. */
  machineOf(node: string): Machine {
    const own = this.network.machine(node);
    return own.file ? own : (this.network.machines.find(({ file }) => file) ?? own);
  }

  /** Whether a node's server listens on its own address only, so that it refuses `localhost`. */
  refusesLoopback(node: string, service: ServiceName, written: string): boolean {
    const { listens } = this.machineOf(node)[service];
    return parseHost(written) === LOOPBACK && listens.length > 0 && !listens.some(({ host }) => isLocal(host));
  }

  /** `vip1` for the first address. */
  addVip(written: string): string {
    const address = parseHost(written) ?? written;
    const name = `vip${Math.min(this.numberOf('vip', address), MOST_OF_A_KIND)}`;
    this.network.standIns.names[name] ??= address;
    return name;
  }

  vipAt(written: string): string | undefined {
    return this.seen.get('vip')?.includes(parseHost(written) ?? written) ? this.addVip(written) : undefined;
  }

  /** The stand-in of a name that no member has. */
  addStranger(written: string): string {
    const name = `stranger${this.numberOf('stranger', written)}`;
    this.network.standIns.names[name] = written;
    return name;
  }

  /** The stand-in of any IP address. */
  standInFor(address: string): string {
    return (
      this.vipAt(address) ?? this.at(address) ?? this.network.standIns.nameOf('nobody', parseHost(address) ?? address)
    );
  }

  /** From 1; equal values of a kind have equal numbers. */
  numberOf(kind: string, value: string): number {
    const values = this.seen.get(kind) ?? [];
    this.seen.set(kind, values);
    return values.indexOf(value) + 1 || values.push(value);
  }
}

/** Returns the parts of a path that may name a host, the innermost first. A number alone names none. */
function listLabels(path: string): string[] {
  const isGeneric = /^(etc|conf|config|cfg|ini|ya?ml|j2|d|default|)$/;
  return path
    .toLowerCase()
    .split('/')
    .map((part, index, all) =>
      (index === all.length - 1 ? part.replaceAll(/haproxy|keepalived|pgbouncer|vip.?manager/g, '') : part)
        .split(/[-_.]/)
        .filter((word) => !isGeneric.test(word))
        .join('-'),
    )
    .filter((label) => !/^(\d*|haproxy|keepalived|pgbouncer|patroni|vip-manager)$/.test(label))
    .reverse();
}
