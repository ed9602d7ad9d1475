import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { TWIN_LEADER_KEY } from '../../cluster/components/vip-manager/config-file.js';
import type { Placed } from '../../cluster/topology/programs/way.js';
import { ADDRESS_STAND_IN } from '../../cluster/topology/programs/stand-ins.js';
import { plural } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import type { Warning } from '../../rules/rule.js';
import { TITLES, VIRTUAL_IP } from '../../deployment/hop.js';
import { listRouters, tracksOf } from '../../deployment/programs/keepalived/vrrp.js';
import { findDeployment, labelOf, type Input } from '../../deployment/input/input.js';

/** The programs between the applications and the leader, in the user's names. */

/** One step of a write. It is odd where a warning blames a line of that program. */
export interface Hop {
  name: string;
  detail: string;
  isOdd: boolean;
}

/** A way in, with the stand-ins of the hosts that it leads to. */
export interface Entry {
  name: string;
  detail: string;
  hosts: string[];
}

/** Empty for a stack without `programs`, whose way is that of its topology. */
export function hopsOf(input: Input, warnings: readonly Warning[]): Hop[] {
  if (!input.stack.programs) return [];
  const { movers, proxies, poolers, atAddress, isPooled, upstream } = findDeployment(input).clientPath;
  const blamed = warnings.flatMap(({ cause, fix, isGuess, severity, rulesOut, about }) => {
    const setting =
      isGuess || severity === 'advice' || about === 'slow-failover' ? undefined : (cause ?? fix?.edits[0]);
    if (setting?.of === 'proxy') return rulesOut ? 'haproxy' : [];
    if (setting?.of === 'line' && !about.startsWith('read-')) return setting.program ?? [];
    return setting?.of === 'layout' && !about.startsWith('read-') ? setting.path.replace(/^programs\./, '') : [];
  });
  const hop = (program: string, name: string, detail: string): Hop & { program: string } => ({
    ...{ program, name, detail },
    isOdd: blamed.some((path) => path.startsWith(program)),
  });
  const pooler = hop('pgbouncer', TITLES.pgbouncer, describeHosts(input, poolers));
  const proxy = hasOwnProxy(input)
    ? hop('haproxy', TITLES.haproxy, describeHosts(input, proxies))
    : hop('haproxy', 'a balancer', 'assumed');
  const hops = [
    ...(upstream ? [pooler] : []),
    ...(proxies.length > 0 ? [proxy] : []),
    ...(isPooled || (!upstream && TITLES[atAddress] === pooler.name) ? [pooler] : []),
    hop(
      'postgres',
      TITLES.postgres,
      upstream || proxies.length + movers.length > 0 ? 'of the leader' : 'by a list of all nodes',
    ),
  ];
  const [mover] = movers;
  const place = hops.findIndex(({ program }) => program === atAddress);
  if (mover)
    hops.splice(
      place,
      0,
      hop(
        mover.program,
        nameOfAddress(input, movers.filter(isLike(mover))),
        describeHosts(input, movers.filter(isLike(mover))),
      ),
    );
  return hops.map(({ name, detail, isOdd }) => ({ name, detail, isOdd }));
}

function isLike({ program }: Placed): (other: Placed) => boolean {
  return (other) => other.program === program;
}

/** With the first of their addresses. */
function nameOfAddress({ imported, stack }: Input, movers: readonly Placed[]): string {
  const own = (stack.programs ?? []).filter(({ program }) => program === movers[0]?.program);
  const named = own.flatMap(({ file = '' }) => [...file.matchAll(ADDRESS_STAND_IN)].map(([, host = '']) => host));
  const [address = VIRTUAL_IP] = named.filter((host) => host.startsWith('vip')).toSorted();
  return `${movers[0]?.program} ${imported?.legend?.names[address] ?? address}`;
}

function describeHosts(input: Input, programs: readonly Placed[]): string {
  if (programs.length === 1) return 'single point of failure';
  const nodes = programs.filter(({ host }) => host.startsWith('patroni'));
  if (nodes.length < programs.length) return `on ${plural(programs.length, 'host')}`;
  return `on ${nodes
    .map(({ host }) => labelOf(input, host))
    .toSorted()
    .join(', ')}`;
}

/** What moves the virtual IP. It leads to the nodes that can have it. */
export function addressEntries(input: Input): Entry[] {
  const { movers } = findDeployment(input).clientPath;
  const kinds = movers.filter((one) => movers.find(isLike(one)) === one);
  return kinds.map((first) => {
    const own = movers.filter(isLike(first));
    const hosts = own.map(({ host }) => host).filter((host) => host.startsWith('patroni'));
    return { name: nameOfAddress(input, own), detail: describeMoves(input, first), hosts: hosts.toSorted() };
  });
}

function describeMoves(input: Input, { program }: Placed): string {
  const { keepalived, vipManager } = findDeployment(input).virtualIp;
  const routers = listRouters(keepalived.filter(({ launch }) => launch.program === program));
  if (routers.length > 0) {
    const tracks = routers.flatMap((router) => tracksOf(router).map(({ name }) => name));
    return `tracks ${tracks.length > 0 ? formatList(tracks) : 'nothing'}`;
  }
  const follows = vipManager.map(({ config: { dcsType, key } }) => {
    if (!key) return 'no key';
    if (dcsType.value === 'patroni') return `Patroni's ${key.value}`;
    if (`/${key.value}` === TWIN_LEADER_KEY) return 'the leader key without its slash';
    return key.value === TWIN_LEADER_KEY ? 'the leader key' : 'another key';
  });
  return `follows ${formatList(follows)}`;
}

/** A PgBouncer in front leads to the nodes that it names. */
export function poolerEntries(input: Input): Entry[] {
  const { poolers, upstream, isPooled, atAddress } = findDeployment(input).clientPath;
  const name = TITLES.pgbouncer;
  if (!poolers[0]) return [];
  const isOnTheWay = isPooled || TITLES[atAddress] === name;
  if (!upstream) return [{ name, detail: `beside each node${isOnTheWay ? '' : ', in no drill'}`, hosts: [] }];
  const nodes = upstream.filter((host) => host.startsWith('patroni'));
  const { port } =
    findDeployment(input).pgbouncer.instances[0]?.config.entries.find(({ use }) => use === 'write') ?? {};
  if (nodes.length > 0 && port === USUAL_PORTS.postgres) return [{ name, detail: 'with a fixed node', hosts: nodes }];
  const next = upstream.includes(VIRTUAL_IP) ? 'the virtual IP' : hasOwnProxy(input) ? TITLES.haproxy : 'a balancer';
  return [{ name, detail: `in front of ${next}`, hosts: [] }];
}

/** Otherwise the twin's HAProxy stands for a balancer that no file describes. */
function hasOwnProxy(input: Input): boolean {
  return findDeployment(input).haproxy.instances.length > 0;
}
