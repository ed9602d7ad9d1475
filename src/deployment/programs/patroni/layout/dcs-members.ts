import { isIP } from 'node:net';
import { DCS_MODELS, DCS_OF_PODS } from '../../../../cluster/components/dcs-models.js';
import { listOf, usedDcsSection } from '../../../../cluster/components/patroni/node-config.js';
import { isTruthy } from '../../../../cluster/components/patroni/values.js';
import { USUAL_PORTS } from '../../../../cluster/components/usual-ports.js';
import { MOST_NODES } from '../../../../cluster/topology/custom-parts.js';
import type { Address } from '../../../../cluster/topology/layout.js';
import { placeholderIn } from '../../../../cluster/source/placeholders.js';
import type { Findings, Place } from '../../../../cluster/source/section.js';
import { isLocal, isSameHost, LOOPBACK, parseEndpoints, type Endpoint } from '../../../../cluster/source/addresses.js';
import type { Machine } from '../../../machines.js';
import type { StatedHosts } from '../../../stated-hosts.js';
import type { Network } from '../../../network.js';
import { BY_DEFAULT } from '../../../../cluster/components/patroni/source/reasons.js';

/** A member of the DCS. `beside` is the node on whose host it runs. */
interface Member extends Endpoint {
  beside: Machine | undefined;
  /** All at which it serves clients, where its file tells them. */
  ports?: number[] | undefined;
}

/** The members as the files of the DCS have them. */
export interface DeclaredDcs {
  members: Omit<Member, 'beside'>[];
  place: Place;
}

/** What one node's file says about the members. */
interface Listing {
  machine: Machine;
  /** `hosts` and Raft's addresses are meant as all members, `host` and `url` as a way in. */
  key: string;
  place: Place;
  /** With those that are placeholders. */
  length: number;
  members: Member[];
}

export interface DcsMembers {
  /** Undefined where the files do not tell it. */
  size: number | undefined;
  /** By node. */
  listed: Map<string, Address[]>;
  /** Pairs of a node and a member on its host. */
  beside: [string, string][];
}

/** What is known of the members beside the files of Patroni and etcd. */
interface Evidence {
  /** As the DCS itself or a project lists them. */
  real: readonly Endpoint[] | undefined;
  /** The names and addresses of those whose machine is known. */
  pinned: readonly string[];
  /** Whether a source that lists all hosts has one at this address. */
  isOwnHost: (address: string) => boolean;
  statedHosts: StatedHosts | undefined;
}

export const USUAL_SIZE = 3;
const LOCAL_GATEWAY = {
  why: "assumed: a member of the DCS, or a gateway to it, listens on the node's loopback; no file has one there",
  kind: 'assumed',
  affects: 'dcs',
  name: 'dcs-on-loopback',
} as const;
const RAFT = 'partner_addrs';

/** The members of the DCS, where they run, and which of them each node lists. */
export function takeDcsMembers(
  network: Network,
  declared: DeclaredDcs | undefined,
  findings: Findings,
  { real, pinned, isOwnHost, statedHosts }: Evidence,
): DcsMembers {
  const { standIns } = network;
  const listings = listingsOf(network);
  const longest = Math.max(0, ...listings.map(({ length }) => length));
  const told = (declared?.members ?? real)?.map((one) => ({ ...one, beside: network.named(one.host)[0] }));
  const isDeclared = told !== undefined;
  const found = told ?? membersIn(listings);
  const isWhole =
    listings.some(({ key }) => key === 'hosts' || key === RAFT) ||
    found.length >= USUAL_SIZE ||
    (network.isTrial && found[0]?.host === LOOPBACK);
  const count = isDeclared ? found.length : Math.max(longest, found.length);
  const members = found.slice(0, MOST_NODES);
  if (listings[0]?.key === RAFT) placeRaft(members, listings, network);
  const stated = statedHosts?.placeMembers(members.map(({ host, beside }) => ({ host, node: beside?.node })));
  for (const [index, member] of members.entries()) {
    const node = statedHosts?.findStandIn(stated?.[index] ?? '');
    member.beside ??= network.machines.find((one) => one.node === node);
  }
  const size = isDeclared || (isWhole && !stated) ? Math.min(count, MOST_NODES) : stated?.length;
  if (count > MOST_NODES)
    findings.assume('members of the DCS', `${MOST_NODES} of ${count}, the maximum for a stack`, {
      kind: 'equivalent',
      routine: false,
    });
  const [name] = network.machines.flatMap((one) => dcsName(one) ?? []);
  const hint = name?.startsWith('etcd') && { option: '--etcd FILE' };
  if (!isDeclared && longest < 2 && name !== undefined && name !== DCS_OF_PODS) {
    // Where each of three nodes lists a member of its own, the lists tell them all.
    const isCopied =
      found[0]?.host !== LOOPBACK && found.some(({ host, beside }) => host === LOOPBACK && !beside?.file);
    const guess = found.length < USUAL_SIZE || isCopied ? 'dcs-members' : undefined;
    if (!stated)
      findings.assume('members of the DCS', `${size ?? USUAL_SIZE}`, {
        ...BY_DEFAULT,
        ...hint,
        ...(guess && { kind: 'guess', guess }),
      });
  }
  const place = declared?.place ?? listings[0]?.place;
  if (place) for (const setting of ['dcsNodes', 'sharedHosts']) standIns.locate(setting, place);
  for (const [index, { host }] of members.entries()) standIns.names[`dcs${index + 1}`] = host;
  for (const [index, host] of stated?.entries() ?? [])
    if (host !== undefined) standIns.names[`dcs${index + 1}`] ??= host;
  const isPinned = network.machines.every(({ launch }) => launch?.host?.machine);
  const unplaced = members.filter(
    ({ host, beside }) => !beside && !(isPinned && pinned.some((one) => isSameHost(one, host))),
  );
  if (!stated && unplaced.some(({ host }) => isIP(host) === 0 || !network.machines.every(hasIp)))
    findings.assume('hosts of the DCS', 'its own, where a member has neither the address nor the name of a node', {
      ...BY_DEFAULT,
      ...(!unplaced.every(({ host }) => isOwnHost(host)) && { kind: 'guess', guess: 'dcs-hosts' }),
    });
  const listed = new Map<string, Address[]>();
  for (const listing of listings.filter(({ key }) => key !== RAFT)) {
    const addresses = addressesOf(listing, members, network);
    standIns.locate(`nodes.${listing.machine.node}.dcs`, listing.place);
    if (addresses) listed.set(listing.machine.node, addresses);
  }
  const nodes = stated
    ? stated.map((host) => (host === undefined ? undefined : statedHosts?.findStandIn(host)))
    : members.map(({ beside }) => beside?.node);
  const beside = nodes
    .slice(0, size)
    .flatMap((node, index): [string, string][] => (node?.startsWith('patroni') ? [[node, `dcs${index + 1}`]] : []));
  return { size, listed, beside };
}

/** The members as the nodes list them. One that a node lists as localhost has that node's address. */
export function listedMembers(network: Network): Endpoint[] {
  return membersIn(listingsOf(network)).map(({ host, port, beside }) => ({
    host: (host === LOOPBACK ? beside?.addresses[0] : undefined) ?? host,
    port,
  }));
}

function hasIp({ addresses }: Machine): boolean {
  return addresses.some((one) => isIP(one) !== 0);
}

function dcsName({ file }: Machine): string | undefined {
  return usedDcsSection(file?.values);
}

/** A node without a file lists what the first file lists; where that is only the member beside it, its own. */
function listingsOf(network: Network): Listing[] {
  const given = network.machines.flatMap((machine) => listingOf(machine, network) ?? []);
  const [first] = given;
  if (!first || first.key === RAFT) return given;
  const listsOwn = given.every(({ machine, length, members }) => length === 1 && members[0]?.beside === machine);
  const isOwn = ({ host }: Member): boolean =>
    !network.isTrial && (host === LOOPBACK || (listsOwn && (given.length > 1 || first.key !== 'hosts')));
  const copies = network.machines
    .filter(({ file }) => !file)
    .map((machine) => ({
      ...first,
      machine,
      members: first.members.map((one) =>
        isOwn(one) && !machine.lacksDcs ? { ...one, host: LOOPBACK, beside: machine } : one,
      ),
    }));
  return [...given, ...copies];
}

/** Consul's `host` is an agent, and a proxy hides the members. The order of the keys is that of `get_etcd_client`. */
function listingOf(machine: Machine, network: Network): Listing | undefined {
  const name = dcsName(machine) ?? '';
  const section = machine.file?.section(name);
  const namesAgent = Object.values(DCS_MODELS).some(({ sections }) => sections[name]?.namesAgent);
  if (!section || namesAgent || ['use_proxies', 'proxy'].some((key) => isTruthy(section.values[key]))) return undefined;
  const key = [RAFT, 'url', 'hosts', 'host'].find((one) => isTruthy(section.values[one]));
  if (key === undefined) return undefined;
  const written = listOf(section.values[key]);
  const placeholder = placeholderIn(written.join());
  if (placeholder !== undefined && (written.length === 1 || placeholder.includes(','))) {
    if (key === 'hosts')
      section.note(
        key,
        {
          why: 'assumed: it names the members of the DCS once it is filled in',
          ...BY_DEFAULT,
          option: '--env-file FILE',
        },
        placeholder,
      );
    return undefined;
  }
  const list = [...new Set([...listOf(section.values['self_addr']), ...written])];
  const members = list
    .flatMap((one) => parseEndpoints(one))
    .map(({ host, port }) =>
      isLocal(host)
        ? { host: LOOPBACK, port, beside: network.at(LOOPBACK)[0] ?? machine }
        : { host, port, beside: network.named(host)[0] },
    );
  return { machine, key, place: section.place(key), length: list.length, members };
}

function sharesHost(one: Member, other: Member): boolean {
  return one.beside || other.beside ? one.beside === other.beside : isSameHost(one.host, other.host);
}

/** All that the nodes list. A whole list is the DCS, best one that most nodes agree on, and so is the longest among aliases. */
function membersIn(listings: readonly Listing[]): Member[] {
  const lists = listings.map(({ members }) => members).toSorted((a, b) => b.length - a.length);
  const [longest = []] = lists;
  const isWithin = (list: Member[], others: Member[]): boolean =>
    list.every((one) => others.some((other) => sharesHost(one, other)));
  const usual = lists.find(
    (list) => list.length === longest.length && lists.filter((one) => isWithin(list, one)).length > lists.length / 2,
  );
  if (longest.length >= USUAL_SIZE) return usual ?? longest;
  const all = [...new Set(lists.flat())];
  const distinct = all.filter(
    (one) =>
      all.find((other) => sharesHost(one, other) && (one.port ?? other.port) === (other.port ?? one.port)) === one,
  );
  const forms = new Set(distinct.filter(({ beside }) => !beside).map(({ host }) => isIP(host)));
  const hasAliases = forms.size > 1 || (forms.size > 0 && distinct.some(({ host }) => host === LOOPBACK));
  return hasAliases && longest.length > 1 ? longest : distinct;
}

/** Each Patroni is a member of its Raft. */
function placeRaft(members: readonly Member[], listings: readonly Listing[], network: Network): void {
  if (network.isTrial) return;
  for (const machine of network.machines.filter((one) => !members.some(({ beside }) => beside === one))) {
    const self = listings.find((one) => one.machine === machine)?.members[0];
    const free = members.find((one) => !one.beside && (!self || one.host === self.host));
    if (free) free.beside = machine;
  }
}

/** Reports what a node dials. Returns undefined where no address decides it, so that the twin lists all members. */
function addressesOf(listing: Listing, members: readonly Member[], network: Network): Address[] | undefined {
  const indexes = listing.members.map((one, position) => {
    const owners = network.listStatedOwners(one.host);
    const there = members.filter(
      (other) => sharesHost(one, other) || (owners.length === 1 && owners[0] === other.host),
    );
    return members.indexOf(there.find(({ port }) => port === one.port) ?? there[position] ?? there[0] ?? one);
  });
  const hasAddresses = members.every(({ host }) => isIP(host) !== 0);
  const unlisted = members.filter((_member, index) => !indexes.includes(index));
  const section = dcsName(listing.machine) ?? '';
  const dial = (address: string, to: string[]): void => {
    const { machine, key, place } = listing;
    if (machine.file)
      network.graph.dial({ address, service: 'client', to, was: `${section}.${key}`, at: place.at, affects: 'dcs' });
  };
  const addresses = listing.members.flatMap(({ host, port, beside }, position): Address[] => {
    const index = indexes[position] ?? -1;
    const isName = isIP(host) === 0;
    if (index >= 0) dial(host, [`dcs${index + 1}`]);
    else if (host === LOOPBACK) {
      listing.machine.file?.section(section).note(listing.key, LOCAL_GATEWAY);
      return [];
    } else if (beside && hasAddresses && !isName) {
      // The members have other hosts than that node's, so nothing answers there.
      return [{ host: beside.node, port: 'closed' }];
    } else {
      const meant = unlisted.splice(0, listing.length === 1 && !beside ? unlisted.length : 1);
      // A member with a name of its own may be on the node that is dialled.
      if (beside && meant[0]) {
        meant[0].beside = beside;
        dial(meant[0].host, [beside.node]);
      } else
        dial(
          host,
          (meant[0] ? meant : members).map((one) => `dcs${members.indexOf(one) + 1}`),
        );
      const isStranger = hasAddresses && !isName && indexes.some((one) => one >= 0);
      return isStranger ? [{ host: network.standIns.nameOf('nobody', host), port: 'dcs' }] : [];
    }
    if (isName && !beside && members.length === 1 && listing.key !== 'hosts') return [];
    const isAlone = members.filter((one) => one.host === host).length < 2;
    // A proxy on the node's own host may have any port.
    const ports = host === LOOPBACK ? undefined : members[index]?.ports;
    const isClosed = ports && port !== undefined ? !ports.includes(port) : port === USUAL_PORTS.etcdPeer;
    return [{ host: `dcs${index + 1}`, port: isClosed && isAlone ? 'closed' : 'dcs' }];
  });
  return addresses.length === listing.length ? addresses : undefined;
}
