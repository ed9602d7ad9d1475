import { isIP } from 'node:net';
import { basename, dirname } from 'node:path';
import { programsOnHostOf, type Layout } from '../topology/layout.js';
import { isLocal, isSameHost, LOOPBACK, parseHost } from './addresses.js';
import type { Machine, ServiceName } from './machines.js';
import type { Network } from './network.js';

const MOST_OF_A_KIND = 8;

/** The hosts of the twin by the user's addresses and names, and the stand-ins of virtual IPs and of other words. */
export class Hosts {
  readonly nodes: string[];
  private readonly learned = new Map<string, string>();
  private readonly seen = new Map<string, string[]>();
  private readonly reachedAs = new Map<string, string>();
  private proxies = 0;

  constructor(
    readonly network: Network,
    private readonly layout: Layout,
  ) {
    this.nodes = Object.keys(layout.nodes).filter((name) => name.startsWith('patroni'));
  }

  /** The host with that address or name; for a member of the DCS beside a node, the node. */
  at(written: string): string | undefined {
    const host = parseHost(written);
    if (host === undefined || isLocal(host)) return undefined;
    return this.learned.get(host) ?? this.network.named(host)[0]?.node ?? this.membersAt(host)[0];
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
    return this.namedIn(basename(path), ...dirname(path).split('/').reverse().slice(0, 3));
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

  /** The host that `--ssh` knows by this name. */
  reached({ name, addresses = [] }: { name: string; addresses?: readonly string[] }): string {
    // Other hosts may have some of its addresses too, such as that of Docker's bridge.
    const own = addresses.filter((one) => !this.vipAt(one));
    const host =
      this.reachedAs.get(name) ??
      this.network.machines.find(({ onHost }) => onHost?.host.name === name)?.node ??
      [name, ...own].map((one) => this.network.at(one)[0]?.node ?? this.membersAt(one)[0]).find(Boolean) ??
      this.addProxy();
    this.reachedAs.set(name, host);
    for (const one of [name, ...own]) this.learn(host, one);
    return host;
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

/** A file and the host that runs it. It is a copy where `owner` is another host. */
export interface Placed<Source> {
  source: Source;
  host: string;
  owner: string;
}

/** A copy has its own host where the file has its owner, and the other way round. */
export function asSeenBy({ host, owner }: Placed<unknown>, named: string): string {
  return named === owner ? host : named === host ? owner : named;
}
