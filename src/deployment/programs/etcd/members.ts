import { isIP } from 'node:net';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import {
  clientListenFlag,
  intendedFlag,
  isWhole,
  parseUrls,
  textOf,
  type EtcdUrl,
} from '../../../cluster/topology/programs/etcd/file.js';
import {
  isLocal,
  isSameHost,
  isWildcard,
  LOOPBACK,
  parseHost,
  type Endpoint,
} from '../../../cluster/source/addresses.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import { USUAL_SIZE } from '../patroni/layout/dcs-members.js';
import type { Launch } from '../../../cluster/source/source.js';
import type { EtcdSource } from './source.js';

/** The settings of one launch. There is at least one. */
export type MemberSource = EtcdSource & { launch: Launch };

/** A member of the user's etcd. */
export interface UsersMember {
  name: string | undefined;
  /** The addresses and names of its host. */
  hosts: string[];
  peerPort?: number | undefined;
  /** Its own file. */
  source?: MemberSource | undefined;
  /** No file names it, so it has joined since they were written. */
  isAdded?: boolean;
}

/** The members that Patroni lists, or the DCS itself. */
export interface Listed {
  members: readonly Endpoint[];
  /** The DCS has told them. */
  isReal: boolean;
  /** Every member's settings are given. */
  isComplete: boolean;
  isSame: (one: string, other: string) => boolean;
}

const OWN_FLAGS = ['initial-advertise-peer-urls', 'listen-peer-urls', 'advertise-client-urls', 'listen-client-urls'];

/** With one spelling for each host. A host that is a placeholder is empty. */
export function urlsOf(source: EtcdSource, flag: string): EtcdUrl[] {
  const urls = parseUrls(textOf(source, flag)).filter(({ scheme }) => !scheme?.startsWith('unix'));
  return urls.map((url) => ({ ...url, host: parseHost(url.host) ?? '' }));
}

/** The ports at which a member serves clients, or else those that it advertises, as behind a port mapping. */
export function clientPortsOf(source: EtcdSource): number[] {
  const urls = [...urlsOf(source, 'advertise-client-urls'), ...urlsOf(source, clientListenFlag(source))];
  return urls.length === 0 ? [USUAL_PORTS.etcd] : urls.flatMap(({ port }) => port ?? []);
}

/** Whether a file says that its member has joined a running cluster, or has discovered it. */
function saysJoined(source: EtcdSource): boolean {
  const discovers = ['discovery', 'discovery-srv', 'discovery-endpoints'].some((flag) => textOf(source, flag));
  return discovers || textOf(source, 'initial-cluster-state') === 'existing';
}

/** Whether another host can be a member's peer. */
export function hasPeers(source: EtcdSource): boolean {
  return urlsOf(source, 'listen-peer-urls').some(({ host }) => host !== LOOPBACK);
}

/** Whether a file tells nothing of the first start. Its lines for that may also have been removed since. */
export function hasJoined(source: EtcdSource): boolean {
  const isFirst = source.some((one) => /^initial-(cluster|advertise)/.test(intendedFlag(one) ?? ''));
  return saysJoined(source) || (!isFirst && hasPeers(source));
}

/** The member at a URL for peers. On one host, their ports tell members apart. */
export function memberAt(members: readonly UsersMember[], { host, port }: Endpoint): UsersMember | undefined {
  const there = members.filter(({ hosts }) => hosts.some((one) => isSameHost(one, host)));
  return there.length > 1 ? there.find(({ peerPort }) => peerPort === port) : there[0];
}

/** Returns the members, each with its own file. Files that belong to no member are not among them. */
export function findMembers(sources: readonly MemberSource[], listed: Listed): UsersMember[] {
  const entries = entriesOf(latestList(sources));
  const members = entries.map((one) => ({ ...one }));
  const isAt = (source: MemberSource, host: string): boolean =>
    listHostNames(source, sources).some((one) => isSameHost(one, host));
  const votes = sources.flatMap((source, position) =>
    entries.map((entry, index) => {
      const owners = sources.filter((one) => entry.hosts.some((host) => isAt(one, host)));
      // A known host outweighs all that a file says.
      const byHost = owners.length === 0 ? 0 : owners.includes(source) ? 100 : -100;
      const tieBreak = 2 * Number(isNamedInPath(entry, source)) + Number(position === index);
      return { source, index, count: byHost + votesFor(source, entry, entries), tieBreak };
    }),
  );
  const isFree = (source: MemberSource): boolean => !members.some((one) => one.source === source);
  for (const { source, index, count } of votes.toSorted((a, b) => b.count - a.count || b.tieBreak - a.tieBreak)) {
    const member = members[index];
    if (count > 0 && member && !member.source && isFree(source)) member.source = source;
  }
  const copied: MemberSource[] = [];
  for (const source of sources.filter((one) => isWhole(one) && isFree(one))) {
    const [peer] = [...urlsOf(source, 'initial-advertise-peer-urls'), ...urlsOf(source, 'listen-peer-urls')];
    const isCopied = members.some(
      ({ source: other }) => other && OWN_FLAGS.every((flag) => textOf(other, flag) === textOf(source, flag)),
    );
    const isTemplate = OWN_FLAGS.some((flag) => placeholderIn(textOf(source, flag) ?? ''));
    if (!source.launch.host && (isCopied || isTemplate)) copied.push(source);
    else members.push({ name: textOf(source, 'name'), hosts: [], peerPort: peer?.port, source });
  }
  const isListed = (host: string): boolean => listed.members.some((one) => listed.isSame(one.host, host));
  for (const member of members) {
    const known = member.source ? listHostNames(member.source, sources) : [];
    const written = hostsOf(member, entries, isListed).filter(
      (host) => !member.source || isAt(member.source, host) || !sources.some((one) => isAt(one, host)),
    );
    member.hosts = [...new Set([...written.filter((host) => !isLocal(host)), ...known, ...written])];
  }
  const all = withListed(members, listed);
  // A file with the addresses of another one is still the file of its own member.
  for (const source of copied) {
    const free = all.filter((one) => !one.source);
    const member = free.find((one) => isNamedInPath(one, source)) ?? free[0];
    if (member) Object.assign(member, { source, isAdded: false });
  }
  return all.filter(({ source }) => source ?? !listed.isComplete);
}

/** Returns the names of a launch's host. Other hosts may share an address, such as that of Docker's bridge. */
function listHostNames({ launch: { host } }: MemberSource, all: readonly MemberSource[]): string[] {
  const shared = all.flatMap(({ launch }) => (launch.host?.name === host?.name ? [] : (launch.host?.addresses ?? [])));
  const names = host ? [host.name, ...host.addresses.filter((one) => !shared.includes(one))] : [];
  return names.flatMap((one) => parseHost(one) ?? []).filter((one) => !isLocal(one));
}

function isNamedInPath({ name, hosts }: UsersMember, [first]: EtcdSource): boolean {
  return [name, ...hosts].some((one) => one && first?.path.split('/').slice(-2).join('/').includes(one));
}

function entriesOf(urls: readonly EtcdUrl[]): UsersMember[] {
  return [...new Set(urls.map(({ name }) => name?.trim()))].map((name) => {
    const own = urls.filter((url) => url.name?.trim() === name);
    return { name, hosts: own.map(({ host }) => host).filter(Boolean), peerPort: own[0]?.port };
  });
}

/** Each member keeps the list of its own first start. The latest one has the most members that still have a file. */
function latestList(sources: readonly EtcdSource[]): EtcdUrl[] {
  const ranked = sources.map((source) => {
    const urls = urlsOf(source, 'initial-cluster').filter(({ name }) => name !== undefined);
    const entries = entriesOf(urls);
    const named = sources.filter((one) => entries.some((entry) => votesFor(one, entry, entries) > 0)).length;
    const alike = sources.filter((one) => textOf(one, 'initial-cluster') === textOf(source, 'initial-cluster')).length;
    return { urls, rank: named * 1000 + Number(hasJoined(source)) * 100 + entries.length + alike * 10 };
  });
  return ranked.filter(({ urls }) => urls.length > 0).toSorted((a, b) => b.rank - a.rank)[0]?.urls ?? [];
}

/** A file may have one line of another member's, so all its addresses and its name count. */
function votesFor(source: EtcdSource, entry: UsersMember, entries: readonly UsersMember[]): number {
  const counts = OWN_FLAGS.map((flag, index) => {
    const isOfPeers = flag.includes('peer');
    const urls = urlsOf(source, flag).filter(({ host }) => !isWildcard(host) && (isOfPeers || !isLocal(host)));
    return urls.some((url) => memberAt(entries, url) === entry) ? (index === 0 ? 3 : 2) : 0;
  });
  return counts.reduce<number>((sum, count) => sum + count, textOf(source, 'name') === entry.name ? 2 : 0);
}

/** A further address in the same subnet is a typo, and one in another is a second network or NAT. */
function hostsOf(
  { source, hosts, name }: UsersMember,
  entries: readonly UsersMember[],
  isListed: (host: string) => boolean,
): string[] {
  if (!source) return hosts;
  const isOthers = (host: string): boolean =>
    !hosts.includes(host) && entries.some((one) => one.name !== name && one.hosts.includes(host));
  const claims = [...OWN_FLAGS.flatMap((flag) => urlsOf(source, flag).map(({ host }) => host)), ...hosts].filter(
    (host) => !isLocal(host),
  );
  const weight = (host: string): number => claims.filter((one) => one === host).length + Number(isListed(host)) * 1.5;
  const ordered = [...new Set(claims)].toSorted((a, b) => weight(b) - weight(a));
  const own = ordered.filter((host, index) => index === 0 || !isOthers(host));
  const subnetOf = (host: string): string => (isIP(host) === 4 ? host.replace(/\d+$/, '') : host);
  const kept = own.filter((host) => isListed(host) || own.find((one) => subnetOf(one) === subnetOf(host)) === host);
  return kept.length > 0 ? kept : hosts;
}

/** With the members that only Patroni or the DCS knows, and without those of an etcd that neither of them names. */
function withListed(found: UsersMember[], { members: listed, isReal, isSame }: Listed): UsersMember[] {
  const isAt = ({ hosts }: UsersMember, { host }: Endpoint): boolean => hosts.some((one) => isSame(one, host));
  const isListed = (member: UsersMember): boolean => listed.some((one) => isAt(member, one));
  const isComparable = found.some(isListed);
  const isStranger = (member: UsersMember): boolean =>
    isReal || (member.source !== undefined && !isNamedWith(member, found.filter(isListed), found));
  const members = found.filter((one) => !isComparable || isListed(one) || !isStranger(one));
  const free = listed.filter((one) => !members.some((member) => isAt(member, one)));
  const hasPeerNetwork = members.some(
    ({ source, hosts }) => source && hosts.length > 1 && hosts.every((one) => isIP(one) !== 0),
  );
  for (const member of members.filter((one) => !isListed(one))) {
    const isUnplaced = member.hosts.every(isLocal) || (hasPeerNetwork && !member.source);
    if (isUnplaced && free[0]) member.hosts = [...free.splice(0, 1).map(({ host }) => host), ...member.hosts];
  }
  const hasList = members.some(({ source }) => !source || !saysJoined(source) || textOf(source, 'initial-cluster'));
  const count = Math.max(listed.length, hasList || members.length > 1 || isReal ? 0 : USUAL_SIZE);
  const added = Array.from(
    { length: members.length === 0 ? 0 : count - members.length },
    (_one, index): UsersMember => {
      const host =
        free[index]?.host ?? (listed[0]?.host === LOOPBACK ? LOOPBACK : `member${members.length + index + 1}`);
      return { name: undefined, hosts: [host], isAdded: true };
    },
  );
  return [...members, ...added];
}

/** Whether a member and some of the others stand in one list. */
function isNamedWith(member: UsersMember, others: readonly UsersMember[], all: readonly UsersMember[]): boolean {
  const names = ({ source }: UsersMember, named: UsersMember): boolean =>
    source !== undefined && urlsOf(source, 'initial-cluster').some((url) => memberAt(all, url) === named);
  const isAlone = member.source === undefined || urlsOf(member.source, 'initial-cluster').length < 2;
  return isAlone || others.some((other) => names(member, other) || names(other, member));
}
