import { majorityOf } from '../../../components/dcs.js';
import { isSince } from '../../../components/patroni/versions.js';
import { USUAL_PORTS } from '../../../components/usual-ports.js';
import type { Address, Layout } from '../../layout.js';
import { hostOfStandIn } from '../stand-ins.js';
import { clientListenFlag, formatUrls, type EtcdUrl } from './file.js';
import { LOCAL, WILDCARD, type EtcdMember, type Fault, type Place } from './member.js';

/** Why a node gets no answer from a host. `member`: it is no part of a majority, whoever asks. */
export interface Break extends Fault {
  kind: 'address' | 'api' | 'member';
  host: string;
}

/** What a node finds at the addresses that it lists, and then at those that the members advertise. */
interface NodeWalk {
  breaks: Break[];
  /** The first members of the clusters that it can use. */
  clusters: string[];
}

/** How a node asks a member. An absent field is not known, and has what works. */
type Request = Pick<EtcdUrl, 'port'> & { viaLoopback: boolean; https: boolean | undefined; line?: Place };

/**
 * The way from each Patroni to a DCS with a majority. The rules warn of its breaks, and a twin that does not come up is
 * explained by them. A member without a whole file has what works.
 */
export class DcsWalk {
  /** A cluster's ID is a hash of the token and the peers' addresses. */
  private readonly ids: ReadonlyMap<EtcdMember, string>;
  private readonly faults: ReadonlyMap<EtcdMember, Fault | undefined>;

  constructor(
    private readonly layout: Layout,
    readonly members: readonly EtcdMember[],
    private readonly release?: string,
  ) {
    this.ids = new Map(this.members.map((one) => [one, `${one.text('initial-cluster-token')} ${listOf(one)}`]));
    this.faults = new Map(this.members.map((one) => [one, this.findFault(one)]));
  }

  /** Why a member serves no client: it does not start, or finds no majority. */
  whyOut(member: EtcdMember): Fault | undefined {
    return this.faults.get(member);
  }

  private findFault(member: EtcdMember): Fault | undefined {
    if (member.refusal || !member.isWhole) return member.refusal;
    const needed = majorityOf(new Set(member.peers.map(({ name }) => name)).size);
    const alike = this.clusterOf(member);
    const running = alike.filter(({ refusal }) => !refusal);
    // Raft's messages take a connection in either direction.
    const reached = running.filter((one) => one === member || hearsPeers(one) || hearsPeers(member));
    if (reached.length >= needed) return undefined;
    if (running.length >= needed)
      return {
        why: 'does not listen for its peers at the address that it advertises',
        setting: member.placeOf('listen-peer-urls'),
      };
    if (alike.length >= needed)
      return { why: 'has too few peers that start', setting: member.placeOf('initial-cluster') };
    const hasSameList = this.members.some((one) => !alike.includes(one) && listOf(one) === listOf(member));
    const flag = hasSameList ? 'initial-cluster-token' : 'initial-cluster';
    return { why: `has another ${flag} than its peers, which then refuse it`, setting: member.placeOf(flag) };
  }

  clusterOf(member: EtcdMember): EtcdMember[] {
    return this.members.filter((one) => !one.isWhole || !member.isWhole || this.ids.get(one) === this.ids.get(member));
  }

  from(node: string): NodeWalk {
    const { dcs, dcsClient: client } = this.layout.nodes[node] ?? {};
    const hosts = this.members.length > 0 ? this.members.map(({ host }) => host) : ['dcs1'];
    const listed = dcs ?? hosts.map((host): Address => ({ host, port: 'dcs' }));
    const first = listed.map(({ host, port }) => {
      const line: Place = { of: 'layout', path: `nodes.${node}.dcs` };
      if (port !== 'dcs' || host.startsWith('nobody'))
        return {
          host,
          broken: { kind: 'address', host, why: 'has no known member at that port', setting: line } as const,
        };
      const viaLoopback = client?.viaLoopback === true && this.besideOf(node)?.host === host;
      return {
        host,
        broken: this.ask(node, host, dcs && { port: USUAL_PORTS.etcd, viaLoopback, https: client?.https }),
      };
    });
    const reached = first.flatMap(({ host, broken }) => (broken ? [] : host));
    const clusters = [...new Set(reached.map((host) => this.firstOfCluster(host)))];
    const breaks = first.flatMap(({ broken }) => broken ?? []);
    if (client?.usesProxies) return { breaks, clusters };
    // Patroni then uses only what the members advertise (dcs/etcd.py, _refresh_machines_cache).
    const second = this.members
      .filter((one) => one.isWhole && clusters.includes(this.firstOfCluster(one.host)) && !this.whyOut(one))
      .map((member) => ({ member, broken: this.askAdvertised(node, member) }));
    const isUsable = (cluster: string): boolean => {
      const own = second.filter(({ member }) => this.firstOfCluster(member.host) === cluster);
      return own.length === 0 || own.some(({ broken }) => !broken);
    };
    const further = second.flatMap(({ broken }) =>
      broken && !breaks.some(({ host }) => host === broken.host) ? broken : [],
    );
    return { breaks: [...breaks, ...further], clusters: clusters.filter(isUsable) };
  }

  /** The member on a node's host. */
  besideOf(node: string): EtcdMember | undefined {
    const programs = this.layout.sharedHosts?.find((one) => one.includes(node)) ?? [];
    return this.members.find(({ host }) => programs.includes(host));
  }

  private firstOfCluster(host: string): string {
    const member = this.members.find((one) => one.host === host) ?? this.members[0];
    return (member && this.clusterOf(member)[0]?.host) ?? 'dcs1';
  }

  /** Undefined if one of its addresses works. */
  private askAdvertised(node: string, member: EtcdMember): Break | undefined {
    const line = member.placeOf('advertise-client-urls');
    const all = member.advertises('client').map(({ host, port, scheme }): Break | undefined => {
      const viaLoopback = LOCAL.test(host) || WILDCARD.test(host);
      const there = this.members.find(
        (one) => one.host === (viaLoopback ? this.besideOf(node)?.host : hostOfStandIn(host)),
      );
      if (there) return this.ask(node, there.host, { port, viaLoopback, https: scheme === 'https', line });
      const what = viaLoopback ? 'the loopback' : 'an address that is not its own';
      return { kind: 'address', host: member.host, why: `advertises ${what} to its clients`, setting: line };
    });
    return all.includes(undefined) ? undefined : all[0];
  }

  /** Without a request, a proxy or a name stands in between, and only the API is known. */
  private ask(node: string, host: string, request: Request | undefined): Break | undefined {
    const client = this.layout.nodes[node]?.dcsClient;
    const member = this.members.find((one) => one.host === host);
    if (client?.api === 2 && isSince(this.release ?? '0', '3.6'))
      return {
        kind: 'api',
        host,
        why: 'has no v2 API, which was removed in etcd 3.6',
        setting: { of: 'layout', path: `nodes.${node}.dcsClient` },
      };
    if (!member) return undefined;
    const out = this.whyOut(member);
    if (out) return { kind: 'member', host, ...out };
    const unheard = request && member.isWhole ? whyUnheard(member, request, client?.hasCertificate) : undefined;
    if (unheard) return { kind: 'address', host, ...unheard };
    const off = client && member.whyNotServing(client.api);
    return off && { kind: 'api', host, ...off };
  }
}

function whyUnheard(member: EtcdMember, request: Request, hasCertificate = true): Fault | undefined {
  const { port, viaLoopback, https, line } = request;
  const setting = line ?? member.placeOf(clientListenFlag(member.settings));
  const listeners = member.listenersAt('client', port, viaLoopback);
  const where = line ? 'the address that it advertises' : viaLoopback ? 'the loopback' : 'that address';
  if (listeners.length === 0) return { why: `does not listen for clients at ${where}`, setting };
  if (https !== undefined && !listeners.some(({ scheme }) => (scheme === 'https') === https))
    return {
      why: `listens with ${https ? 'http, and is asked with https' : 'https, and is asked with http'}`,
      setting,
      isOfTls: line === undefined,
    };
  if (!https || hasCertificate || !member.demandsCertificate) return undefined;
  const why = 'demands a client certificate, and Patroni has no `cert`';
  return { why, setting: member.placeOf('trusted-ca-file', 'client-cert-auth'), isOfTls: true };
}

function hearsPeers(member: EtcdMember): boolean {
  return member
    .advertises('peer')
    .some(({ port, scheme }) => member.listenersAt('peer', port, false).some((one) => one.scheme === scheme));
}

/** The loopback is another one on each host. */
function listOf({ peers, host: own }: EtcdMember): string {
  const urls = peers.map((url) => formatUrls([{ ...url, name: undefined, host: url.host.replace(LOCAL, own) }]));
  return urls.toSorted().join();
}
