import { isIP } from 'node:net';
import { isLocal, isSameHost, isWildcard, parseHost } from '../cluster/source/addresses.js';
import type { SourceHost } from '../cluster/source/source.js';

/** Joins what dials to what listens. Readers only report addresses, and hosts are stand-ins such as `patroni1`. */

/** An address that a program, or the source that deploys it, gives to its host. */
export interface Claim {
  host: string;
  address: string;
  /** `declared`: by Compose or an inventory, which list all names of a host. `name`: the program's own name. */
  kind: 'bound' | 'announced' | 'declared' | 'name';
  /** What listens there: `postgres`, `rest`, `client` or `peer`. */
  service?: string;
  /** db1.yml:5 */
  at?: string | undefined;
}

/** An address that a program connects to. */
export interface Dial {
  address: string;
  service: string;
  /** The hosts that its reader takes it to mean. That proves nothing: it only fills in the answer to our question. */
  to: readonly string[];
  /** The setting, and its line. */
  was: string;
  at: string;
  affects: 'way' | 'reads' | 'dcs' | 'promotion';
}

/** A dial that no address proves, with what its hosts have instead. */
export interface OpenEdge extends Dial {
  listeners: Claim[];
}

/** What is known of a host once all programs are placed. */
export interface HostLookup {
  /** The nodes on the same host, whose addresses it has too. */
  listNodes: (host: string) => readonly string[];
  /** The addresses that the user's answers give it. */
  listStated: (host: string) => readonly string[];
}

export class Graph {
  private readonly claims: Claim[] = [];
  private readonly dials: Dial[] = [];

  claim(claim: Claim): void {
    const address = parseHost(claim.address);
    if (address !== undefined && (isWildcard(address) ? claim.kind === 'bound' : !isLocal(address)))
      this.claims.push({ ...claim, address });
  }

  /** A running host has further names in the DNS, which no source lists. */
  declare(host: string, source: SourceHost | undefined, isRunning: boolean): void {
    for (const address of source ? [source.name, ...source.addresses] : [])
      this.claim({ host, address, kind: isRunning ? 'name' : 'declared' });
  }

  /** The loopback needs no edge, and a placeholder has a question of its own. */
  dial(dial: Dial): void {
    const address = parseHost(dial.address);
    if (address !== undefined && !isLocal(address)) this.dials.push({ ...dial, address });
  }

  /** Returns the addresses that the files give to a host. */
  listAddresses(host: string): Claim[] {
    return this.claims.filter((one) => one.host === host && !isWildcard(one.address));
  }

  listOpenEdges({ listNodes, listStated }: HostLookup): OpenEdge[] {
    return this.dials.flatMap((dial) => {
      const listClaims = (host: string): Claim[] =>
        this.claims.filter((one) => one.host === host || listNodes(host).includes(one.host));
      const isStated = dial.to.flatMap(listStated).some((one) => isSameHost(one, dial.address));
      if (isStated || dial.to.some((host) => this.proves(dial, host, listClaims(host)))) return [];
      return { ...dial, listeners: dial.to.flatMap((host) => findListener(dial, listClaims(host)) ?? []) };
    });
  }

  private proves(dial: Dial, host: string, claims: readonly Claim[]): boolean {
    const { address, service } = dial;
    const bound = claims.filter((one) => one.kind === 'bound' && one.host === host && one.service === service);
    const isElsewhere = (one: Claim): boolean =>
      isIP(one.address) === isIP(address) && !isWildcard(one.address) && one.address !== address;
    if (isIP(address) !== 0 && bound.length > 0 && bound.every(isElsewhere)) return false;

    const equal = claims.filter((one) => isSameHost(one.address, address));
    if (equal.some(({ kind }) => kind === 'bound' || kind === 'declared')) return true;
    if (claims.some(({ kind }) => kind === 'declared')) return false;
    // A program's name is that of its host, unless it announces another one.
    const isOtherName = (one: Claim): boolean =>
      one.kind === 'announced' && isIP(one.address) === 0 && isIP(address) === 0 && !equal.includes(one);
    if (equal.some(({ kind }) => kind === 'name') && !claims.some(isOtherName)) return true;

    // A line that announces an address does not prove itself, unless the host has no other address.
    if (!equal.some(({ kind }) => kind === 'announced')) return false;
    const lines = [...equal, ...this.dials.filter((one) => one.to.includes(host) && isSameHost(one.address, address))];
    const hasWitness = lines.some((one) => one.at !== dial.at || one.service !== service);
    return hasWitness || claims.every((one) => equal.includes(one) || one.kind === 'name' || isWildcard(one.address));
  }
}

/** Returns the address that a dial would have to have: that of its service, or else any of the host. */
function findListener({ address, service }: Dial, claims: readonly Claim[]): Claim | undefined {
  const rank = (one: Claim): number =>
    ['declared', 'announced', 'bound'].indexOf(one.kind) + (one.service === service ? 3 : 0);
  const others = claims.filter((one) => !isWildcard(one.address) && one.address !== address);
  return others.toSorted((a, b) => rank(b) - rank(a))[0];
}
