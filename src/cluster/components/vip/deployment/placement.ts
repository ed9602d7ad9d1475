import { isIP } from 'node:net';
import { readKeepalived } from '../../keepalived/config-file.js';
import { readVipManager } from '../../vip-manager/config-file.js';
import { parseEndpoints } from '../../../deployment/addresses.js';
import type { Findings } from '../../../deployment/section.js';
import type { Hosts, Placed } from '../../../deployment/hosts.js';
import type { KeepalivedSource, VipManagerSource } from './sources.js';

/** On which host each keepalived and vip-manager stands. The surest sign comes first, and a guess is an assumption. */

type Sign<Source> = (source: Source) => string | undefined;

/** Gives each file the first host that a sign names and that no other file has. */
function assign<Source>(sources: readonly Source[], signs: readonly Sign<Source>[], found = new Map<Source, string>()) {
  for (const sign of signs)
    for (const source of sources.filter((one) => !found.has(one))) {
      const host = sign(source);
      if (host !== undefined && ![...found.values()].includes(host)) found.set(source, host);
    }
  return found;
}

/** The files in their order, and copies of the last one for `others`. */
function withCopies<Source>(
  sources: readonly Source[],
  found: Map<Source, string>,
  others: readonly string[],
): Placed<Source>[] {
  const own = sources.flatMap((source) => {
    const host = found.get(source);
    return host === undefined ? [] : [{ source, host, owner: host }];
  });
  const last = own.at(-1);
  return last ? [...own, ...others.map((host) => ({ ...last, host }))] : [];
}

function noteGuesses(program: string, findings: Findings, guess: { where: string | false; hasCopies: boolean }): void {
  if (guess.where) findings.assume(`hosts of ${program}`, guess.where);
  if (guess.hasCopies)
    findings.assume(`the other hosts' ${program}`, `the same, but for addresses; give --${program} once for each host`);
}

const IN_ORDER = "the nodes, in the order of the files; a member's name in a file's name or folder says which";

export function placeVipManagers(
  sources: readonly VipManagerSource[],
  hosts: Hosts,
  findings: Findings,
): Placed<VipManagerSource>[] {
  const byValue: Sign<VipManagerSource> = ({ entries }) => {
    const { value, dcsType, endpoints } = readVipManager(entries);
    if (dcsType.value === 'patroni') return hosts.at(parseEndpoints(endpoints[0]?.value)[0]?.host ?? '');
    return hosts.network.machines.find(({ name }) => name !== undefined && name === value?.value)?.node;
  };
  // Where two files name one member, one of them is a copy by mistake.
  const byOwnValue: Sign<VipManagerSource> = (source) =>
    sources.some((one) => one !== source && byValue(one) === byValue(source)) ? undefined : byValue(source);
  const found = assign(sources, [
    ({ onHost }) => onHost && hosts.reached(onHost),
    ({ path }) => hosts.namedByPath(path),
    byOwnValue,
  ]);
  const sure = found.size;
  const free = (): string[] => hosts.nodes.filter((node) => ![...found.values()].includes(node));
  assign(sources, [({ onHost }) => (onHost ? undefined : free()[0])], found);
  const others = free().filter((node) => !hosts.network.machine(node).onHost);
  noteGuesses('vip-manager', findings, {
    where: found.size > sure && IN_ORDER,
    hasCopies: sure + found.size > 0 && others.length > 0,
  });
  return withCopies(sources, found, others);
}

/** The IP addresses that a file names for its own host and for the others. */
function unicastOf({ statements }: KeepalivedSource): { own: string | undefined; peers: string[] } {
  const { instances } = readKeepalived(statements);
  const own = instances.map(({ source }) => source?.value ?? '').find((one) => isIP(one) !== 0);
  const peers = instances.flatMap((one) => one.peers.map(({ value }) => value)).filter((one) => isIP(one) !== 0);
  return { own, peers: [...new Set(peers)] };
}

/** Without `unicast_src_ip`, or with another file's, a host has the address that only the other files list. */
function ownAddresses(sources: readonly KeepalivedSource[]): Map<KeepalivedSource, string> {
  const listed = [...new Set(sources.flatMap((one) => unicastOf(one).peers))];
  const written: Sign<KeepalivedSource> = (one) => unicastOf(one).own;
  const found = assign(sources, [
    (one) => (unicastOf(one).peers.includes(written(one) ?? '') ? undefined : written(one)),
    written,
  ]);
  const missing: Sign<KeepalivedSource> = (source) => {
    const { peers } = unicastOf(source);
    const left = listed.filter((one) => !peers.includes(one) && ![...found.values()].includes(one));
    return peers.length > 0 && left.length === 1 ? left[0] : undefined;
  };
  return assign(sources, [missing, missing], found);
}

/** @param suggestsNodes Whether its scripts or the proxies' files point to the nodes. */
export function placeKeepalived(
  sources: readonly KeepalivedSource[],
  { hosts, findings, suggestsNodes }: { hosts: Hosts; findings: Findings; suggestsNodes: boolean },
): Placed<KeepalivedSource>[] {
  const addresses = ownAddresses(sources);
  const peers = sources.flatMap((one) => unicastOf(one).peers);
  const found = assign(sources, [
    ({ onHost }) => onHost && hosts.reached(onHost),
    (one) => hosts.at(addresses.get(one) ?? ''),
    ({ id, path }) => hosts.namedIn(id) ?? hosts.namedByPath(path),
    ({ statements }) => hosts.namedIn(statements.find(({ keyword }) => keyword === 'router_id')?.values[0]),
  ]);
  const isNode = (host: string | undefined): boolean => hosts.nodes.includes(host ?? '');
  const isApart = (address = ''): boolean => hosts.isNearNodes(address) && !isNode(hosts.at(address));
  const isOnNodes =
    [...found.values(), ...peers.map((one) => hosts.at(one))].some(isNode) ||
    (suggestsNodes && found.size === 0 && ![...addresses.values(), ...peers].some((one) => isApart(one)));
  const taken = [...found.values()];
  const next = (address: string | undefined, others: readonly string[] = []): string => {
    const free = hosts.nodes.filter((node) => !taken.includes(node));
    const node = free.find((one) => !others.some((peer) => hosts.at(peer) === one)) ?? free[0];
    // An address beside the nodes' that no peer lists is a typo.
    const isOwnHost = !isOnNodes || (isApart(address) && peers.includes(address ?? ''));
    const host = isOwnHost || node === undefined ? hosts.addProxy() : node;
    taken.push(host);
    return isNode(host) && isApart(address) ? host : hosts.learn(host, hosts.at(address ?? '') ? undefined : address);
  };
  const guessed = sources.filter((one) => !found.has(one));
  for (const [source, host] of found) {
    const address = addresses.get(source) ?? '';
    if (!isApart(address) && !hosts.at(address) && !source.onHost) hosts.learn(host, address);
  }
  for (const source of guessed) found.set(source, next(addresses.get(source), unicastOf(source).peers));
  const common = [...new Set(peers)].filter((peer) => sources.every((one) => unicastOf(one).peers.includes(peer)));
  const isUnread = (host: string): boolean =>
    !taken.includes(host) && !(isNode(host) && hosts.network.machine(host).onHost);
  const others = common.flatMap((peer) =>
    [hosts.at(peer)].flatMap((host) => (host ? (isUnread(host) ? host : []) : next(peer))),
  );
  if (peers.length === 0 && isOnNodes) others.push(...hosts.nodes.filter(isUnread));
  else if (peers.length === 0 && sources.length === 1) others.push(hosts.addProxy());
  const isGuess = guessed.some((one) => !addresses.has(one) || isNode(found.get(one)));
  const where = isOnNodes
    ? IN_ORDER
    : "its own, without a node; a member's name in a file's name or folder says otherwise";
  noteGuesses('keepalived', findings, { where: isGuess && where, hasCopies: others.length > 0 });
  return withCopies(sources, found, others);
}
