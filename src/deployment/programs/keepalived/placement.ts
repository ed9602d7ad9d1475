import { isIP } from 'node:net';
import { addCopies, IN_ORDER, type Placed, type VipContext } from '../vip/context.js';
import type { ParsedKeepalived } from './parse.js';

/** The IP addresses that a file has for its own host and for the others. */
type Unicast = ParsedKeepalived & { address: string | undefined; peers: string[] };

/** Without `unicast_src_ip`, or with another file's, a host has the address that only the other files list. */
function findAddresses(all: readonly ParsedKeepalived[]): Unicast[] {
  const found = all.map((parsed): Unicast => {
    const peers = parsed.instances.flatMap((one) => one.peers.map(({ value }) => value)).filter(isIP);
    return { ...parsed, address: undefined, peers: [...new Set(peers)] };
  });
  const isFree = (address: string | undefined): boolean => found.every((one) => one.address !== address);
  const findWritten = ({ instances }: Unicast): string | undefined =>
    instances.map(({ source }) => source?.value ?? '').find(isIP);
  const findPlausible = (one: Unicast): string | undefined =>
    one.peers.includes(findWritten(one) ?? '') ? undefined : findWritten(one);
  const findMissing = ({ peers }: Unicast): string | undefined => {
    const left = [...new Set(found.flatMap((one) => one.peers))].filter((one) => !peers.includes(one) && isFree(one));
    return peers.length > 0 && left.length === 1 ? left[0] : undefined;
  };
  for (const find of [findPlausible, findWritten, findMissing, findMissing])
    for (const one of found) if (isFree(find(one))) one.address ??= find(one);
  return found;
}

/**
 * Places each keepalived, and a copy on each further host that the files imply.
 * @param suggestsNodes Whether its scripts or the proxies' files point to the nodes.
 */
export function placeKeepalived(
  parsed: readonly ParsedKeepalived[],
  suggestsNodes: boolean,
  context: VipContext,
): Placed<ParsedKeepalived>[] {
  const { hosts, findings, isComplete } = context;
  const all = findAddresses(parsed);
  const peers = all.flatMap((one) => one.peers);
  const isNode = (host: string | undefined): boolean => hosts.nodes.includes(host ?? '');
  const isApart = (address = ''): boolean => hosts.isNearNodes(address) && !isNode(hosts.at(address));
  const isOnNodes = (taken: readonly string[]): boolean =>
    [...taken, ...peers.map((one) => hosts.at(one))].some(isNode) ||
    (suggestsNodes &&
      taken.length === 0 &&
      ![...all.map(({ address }) => address), ...peers].some((one) => isApart(one)));
  const guess = (
    { address = '', peers: own }: Pick<Unicast, 'address' | 'peers'>,
    taken: readonly string[],
  ): string => {
    const free = hosts.nodes.filter((node) => !taken.includes(node));
    const node = free.find((one) => !own.some((peer) => hosts.at(peer) === one)) ?? free[0];
    // An address beside the nodes' that no peer lists is a typo.
    const isOwnHost = !isOnNodes(taken) || (isApart(address) && peers.includes(address));
    const host = isOwnHost || node === undefined ? hosts.addProxy() : node;
    return (isNode(host) && isApart(address)) || hosts.at(address) ? host : hosts.learn(host, address);
  };
  const placed = hosts.place(all, {
    signs: [
      ({ address = '' }) => hosts.at(address),
      ({ id, statements }) => hosts.namedIn(id, statements.find(({ keyword }) => keyword === 'router_id')?.values[0]),
    ],
    guess,
  });
  const taken = placed.map(({ host }) => host.value);
  const where = isOnNodes(taken)
    ? IN_ORDER
    : "its own, without a node; a member's name in a file's name or folder says otherwise";
  for (const { address = '', host, launch } of placed) {
    const mayBeOwn = !isApart(address) || (host.origin.kind === 'answer' && !isNode(host.value));
    if (mayBeOwn && !hosts.at(address) && !launch.host) hosts.learn(host.value, address);
    if (host.origin.kind === 'assumption' && (address === '' || isNode(host.value)))
      findings.assume('hosts of keepalived', where, { kind: 'guess', guess: 'keepalived' });
  }
  const stated = all[0] && hosts.listStated(all[0].launch)?.filter((host) => !taken.includes(host));
  // The peers whose files are not given are the other hosts of the answers.
  const unplaced = [...new Set(peers)].filter((peer) => hosts.at(peer) === undefined);
  const unnamed = stated?.filter((host) => !peers.some((peer) => hosts.at(peer) === host)) ?? [];
  for (const [index, host] of unnamed.entries()) hosts.learn(host, unplaced[index]);
  if (isComplete || stated) return addCopies(placed, [], context);
  const isUnread = (host: string): boolean =>
    !taken.includes(host) && !(isNode(host) && hosts.network.machine(host).onHost);
  for (const address of new Set(peers.filter((peer) => all.every((one) => one.peers.includes(peer))))) {
    const host = hosts.at(address);
    if (host === undefined || isUnread(host)) taken.push(host ?? guess({ address, peers: [] }, taken));
  }
  if (peers.length === 0 && isOnNodes(taken)) taken.push(...hosts.nodes.filter(isUnread));
  else if (peers.length === 0 && all.length === 1) taken.push(hosts.addProxy());
  return addCopies(placed, taken.slice(placed.length), context);
}
