import { EnvironmentError, messageOf } from '../../core/errors.js';
import { pick, type Random } from '../../core/random.js';
import { timeout } from '../../core/timeouts.js';
import { sleep, waitFor, type Seen } from '../../core/wait.js';
import { dcsNodes, dcsOf } from '../../cluster/components/dcs-registry.js';
import { majorityOf } from '../../cluster/components/dcs.js';
import { holdersOf, movingAddresses, usersAddress } from '../../cluster/components/vip/holders.js';
import {
  patroniMembers,
  patroniStatus,
  SYNCHRONOUS_ROLES,
  type PatroniMember,
} from '../../cluster/components/patroni/client.js';
import { nodeOf, patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { isSelector, type Selector } from './selectors.js';
import { findZone, sharesHost } from './whole-host.js';
import { atSite, eachSite, isSite, siteOf } from '../../cluster/components/sites.js';
import { routerPrograms } from '../../cluster/components/routers.js';
import { listConnections } from '../../infra/remote/connections.js';

/** The context for resolving a target. */
export interface ResolveContext extends Remotes {
  cluster: Cluster;
  random: Random;
  /** The node that led before the present leader; before a change, that one. null until one is known. */
  oldLeader: () => string | null;
  /** The node that took the leader key last. With two sites, roles are those of its site. */
  lastLeader?: () => string | null;
  /** Nodes that a role such as `any-replica` does not draw, since the same list has them already. */
  taken?: readonly StackNode[];
  /** How long to wait for a node with the role, in ms, instead of the usual time. */
  patienceMs?: number;
  signal: AbortSignal;
}

/**
 * The nodes that a target stands for at this moment, by query of the running cluster. If no node has the role yet (no
 * synchronous standby, no leader …), waits until one has.
 * @throws EnvironmentError TARGET_NOT_FOUND when none has it at the deadline.
 */
export async function resolveTarget(target: string, context: ResolveContext): Promise<StackNode[]> {
  if (!isSelector(target)) return [nodeOf(context.cluster, target)];
  const look = async (): Promise<Seen<StackNode[]>> => {
    const nodes = await select(target, context);
    return nodes.length > 0 ? { done: true, value: nodes } : { done: false, saw: 'no such node' };
  };
  const timeoutMs = context.patienceMs ?? timeout('targetFound');
  const options = { what: `a node that is ${target}`, timeoutMs, signal: context.signal };
  return waitFor(look, options).catch((error: unknown) => {
    if (context.signal.aborted) throw error;
    throw new EnvironmentError(messageOf(error), {
      code: 'TARGET_NOT_FOUND',
      hint: 'The cluster was not in the state that the scenario needs; see the logs of the run.',
      cause: error,
    });
  });
}

async function select(role: Selector, stack: ResolveContext): Promise<StackNode[]> {
  if (isSite(role)) return stack.cluster.nodes.filter(({ site }) => site === role);
  const context = { ...stack, cluster: atSite(stack.cluster, siteOf(stack.cluster.nodes, stack.lastLeader?.())) };
  const { cluster, random } = context;
  const oldLeader = context.oldLeader();
  const isFree = (node: StackNode): boolean => !stack.taken?.includes(node);
  const one = (nodes: readonly StackNode[]) =>
    [pick(random, nodes.filter(isFree))].filter((node) => node !== undefined);
  switch (role) {
    case 'leader':
      return (await confirmLastLeader(context)) ?? withRole(context, LEADER_ROLES);
    case 'old-leader':
      return oldLeader === null ? [] : [nodeOf(stack.cluster, oldLeader)];
    case 'standby-leader': {
      // A site that is down has none.
      const of = (site: Cluster) => withRole({ ...stack, cluster: site }, ['standby_leader']).catch(() => []);
      return (await Promise.all(eachSite(stack.cluster).map(of))).flat();
    }
    case 'standby-replicas':
      return (await select('standby-leader', stack)).flatMap((leader) =>
        patroniNodes(atSite(stack.cluster, leader.site)).filter((node) => node !== leader),
      );
    case 'any-replica':
      return one(await withRole(context, REPLICA_ROLES).catch((error: unknown) => askEachNode(context, error)));
    case 'all-replicas':
      return withRole(context, REPLICA_ROLES);
    case 'sync-standby':
      return withRole(context, SYNCHRONOUS_ROLES);
    case 'async-standby':
      // While no standby is synchronous, any of them may become so a moment later.
      if ((await withRole(context, SYNCHRONOUS_ROLES)).length === 0) return [];
      return one(await withRole(context, ['replica']));
    case 'commit-standby': {
      const standbys = await listCommitStandbys(context).catch((error: unknown) => askEachNode(context, error));
      // The seed has no say, so a drill and its placement mean the same standby, also after the runbook.
      const inOrder = cluster.nodes.filter((node) => standbys.includes(node) && isFree(node));
      return (await sparingAddress(inOrder, context)).slice(0, 1);
    }
    case 'read-replica':
      return (await rankByReads(context)).filter(isFree).slice(0, 1);
    case 'remote-replica':
      return (await rankRemoteReplicas(context)).filter(isFree).slice(0, 1);
    case 'most-lagging':
      return mostLagging(context);
    case 'dcs-leader':
      return (await dcsByRole(cluster)).leaders;
    case 'dcs-follower':
      return one((await dcsByRole(cluster)).followers);
    case 'dcs-majority':
      return dcsNodes(cluster).slice(0, majorityOf(dcsNodes(cluster).length));
    case 'all-dcs':
      return dcsNodes(cluster);
    case 'active-haproxy':
      return findActiveProxy(context, 'haproxy');
    case 'vip-holder':
      return (await ofMovingAddress(context)).holders;
    case 'vip-standby':
      return (await ofMovingAddress(context)).others;
    default:
      // The other selectors are names of the role of a node.
      return cluster.nodes.filter((node) => node.role === role);
  }
}

/** The proxy that clients use: that on the host of the virtual IP, or else the first of their list that runs. */
async function findActiveProxy(context: ResolveContext, program: StackNode['role']): Promise<StackNode[]> {
  const { cluster, remoteOf } = context;
  const listed = [...routerPrograms(cluster).flatMap(({ nodes }) => nodes), ...cluster.nodes];
  const proxies = [...new Set(listed)].filter(({ role }) => role === program);
  const { holders } = await ofMovingAddress(context);
  const atAddress = proxies.find((proxy) => holders.some((holder) => sharesHost(holder, proxy, cluster)));
  if (atAddress) return [atAddress];
  const states = await Promise.all(proxies.map(({ ref }) => remoteOf(ref).state()));
  return proxies.filter((_proxy, index) => states[index]?.is !== 'down').slice(0, 1);
}

/**
 * The nodes that may have the first moving address of the stack: the one at which clients reach it, and those that do
 * not have it. A mistake can give the address to two hosts, and the loss of one host still kills only one.
 */
async function ofMovingAddress({ cluster, remoteOf }: ResolveContext) {
  const [moving = usersAddress(cluster, cluster.topology.routes)] = movingAddresses(cluster);
  if (!moving) return { holders: [], others: [] };
  const { holders, others } = await holdersOf(remoteOf, moving);
  if (holders.length < 2) return { holders, others: holders.length === 0 ? [] : others };
  const tables = await Promise.all(holders.map(({ ref }) => listConnections(remoteOf(ref))));
  // The host's own programs, such as a health check, reach the address without ARP.
  const counts = tables.map(
    (table) =>
      table.filter(({ local, peer }) => local.address === moving.address && peer.address !== moving.address).length,
  );
  const busiest = counts.indexOf(Math.max(...counts));
  return { holders: holders.slice(busiest, busiest + 1), others };
}

/**
 * Leaves out the node whose host is known to have the moving address, if there is another. Otherwise chance would
 * decide whether the loss of a standby is also that of the clients' way in.
 */
async function sparingAddress(nodes: StackNode[], context: ResolveContext): Promise<StackNode[]> {
  if (nodes.length < 2) return nodes;
  const { cluster } = context;
  const { holders } = await ofMovingAddress(context).catch(() => ({ holders: [] }));
  const others = nodes.filter((node) => !holders.some((holder) => sharesHost(holder, node, cluster)));
  return others.length > 0 ? others : nodes;
}

const LEADER_ROLES: readonly string[] = ['leader', 'standby_leader'];
const REPLICA_ROLES: readonly string[] = ['replica', ...SYNCHRONOUS_ROLES];

/** Nodes by role, as GET /cluster reports them. */
async function withRole(context: ResolveContext, roles: readonly string[]): Promise<StackNode[]> {
  const members = await membersOf(context, roles);
  return members.map(({ name }) => nodeOf(context.cluster, name));
}

/** The synchronous standbys, or all replicas where there is none. */
async function listCommitStandbys(context: ResolveContext): Promise<StackNode[]> {
  const synchronous = await withRole(context, SYNCHRONOUS_ROLES);
  return synchronous.length > 0 ? synchronous : withRole(context, REPLICA_ROLES);
}

/** The nodes that call themselves a replica. Unlike GET /cluster, that needs no DCS. @throws `error` if none does */
async function askEachNode({ cluster }: ResolveContext, error: unknown): Promise<StackNode[]> {
  const nodes = patroniNodes(cluster);
  const answers = await Promise.all(nodes.map((node) => patroniStatus(node).catch(() => undefined)));
  const replicas = nodes.filter((_node, index) => answers[index]?.role === 'replica');
  if (replicas.length === 0) throw error;
  return replicas;
}

/** The replicas: first those to which a proxy sends reads, and among equals those for which no commit waits. */
async function rankByReads(context: ResolveContext): Promise<StackNode[]> {
  const { cluster } = context;
  const views = routerPrograms(cluster).map(({ program, nodes, route }) => program.routedTo(nodes, { route, cluster }));
  const read = (await Promise.all(views)).flatMap(({ reads }) => reads);
  const rank = ({ name, role }: PatroniMember): number => (read.includes(name) ? 0 : 2) + Number(role !== 'replica');
  const replicas = await membersOf(context, REPLICA_ROLES);
  return replicas.toSorted((a, b) => rank(a) - rank(b)).map(({ name }) => nodeOf(cluster, name));
}

/** The replicas in other sites than the leader: first those for which commits wait, then those of the largest site. */
async function rankRemoteReplicas(context: ResolveContext): Promise<StackNode[]> {
  const { cluster } = context;
  const [leader] = await select('leader', context);
  if (!leader) return [];
  const [replicas, synchronous] = await Promise.all([
    withRole(context, REPLICA_ROLES),
    withRole(context, SYNCHRONOUS_ROLES),
  ]);
  const isRemote = (node: StackNode): boolean =>
    ![undefined, findZone(leader, cluster)].includes(findZone(node, cluster));
  const count = (node: StackNode, among: readonly StackNode[]): number =>
    among.filter((other) => findZone(other, cluster) === findZone(node, cluster)).length;
  return cluster.nodes
    .filter((node) => replicas.includes(node) && isRemote(node))
    .toSorted(
      (a, b) =>
        count(b, synchronous) - count(a, synchronous) ||
        count(b, cluster.nodes) - count(a, cluster.nodes) ||
        Number(synchronous.includes(b)) - Number(synchronous.includes(a)),
    );
}

/** The replica furthest behind by Patroni's figures. An unknown lag counts as the largest. */
async function mostLagging(context: ResolveContext): Promise<StackNode[]> {
  const replicas = await membersOf(context, REPLICA_ROLES);
  const lagOf = ({ lag = 0 }: PatroniMember) => (typeof lag === 'number' ? lag : Number.POSITIVE_INFINITY);
  const [last] = replicas.sort((a, b) => lagOf(b) - lagOf(a));
  return last ? [nodeOf(context.cluster, last.name)] : [];
}

/** How long the other members get to answer after the first, in ms. */
const OTHERS_MS = 250;

/**
 * The node that took the leader key last, if all other members name it. That spares a request to the leader, which
 * would renew its session in ZooKeeper just before the fault, and so lengthen the failover.
 */
async function confirmLastLeader({ cluster, lastLeader }: ResolveContext): Promise<StackNode[] | undefined> {
  const leader = patroniNodes(cluster).find(({ name }) => name === lastLeader?.());
  const others = patroniNodes(cluster).filter((node) => node !== leader);
  if (!leader || others.length === 0) return undefined;
  const answers = await Promise.all(others.map((node) => patroniMembers(node, OTHERS_MS).catch(() => [])));
  const isThatLeader = ({ name, role }: PatroniMember): boolean => name === leader.name && LEADER_ROLES.includes(role);
  return answers.every((members) => members.some(isThatLeader)) ? [leader] : undefined;
}

/**
 * The members with these roles, by the answer with the latest timeline: a member that was just cut off still names the
 * leader of before. Leaves out replicas whose container is down, which Patroni lists until their keys expire.
 */
async function membersOf({ cluster, remoteOf }: ResolveContext, roles: readonly string[]): Promise<PatroniMember[]> {
  const answers = patroniNodes(cluster).map((node) => patroniMembers(node, 1500));
  const seen: PatroniMember[][] = [];
  const all = Promise.allSettled(answers.map(async (answer) => seen.push(await answer)));
  await Promise.any(answers).catch((error: unknown) => {
    throw new EnvironmentError('no member reports a leader', { code: 'TARGET_NOT_FOUND', cause: error });
  });
  await Promise.race([all, sleep(OTHERS_MS)]);
  const latest = (members: readonly PatroniMember[]) => Math.max(...members.map(({ timeline = 0 }) => timeline));
  const [members = []] = seen.sort((a, b) => latest(b) - latest(a));
  const wanted = members.filter(({ role }) => roles.includes(role));
  const isDown = await Promise.all(
    wanted.map(async ({ name, role }) => {
      const node = REPLICA_ROLES.includes(role) ? cluster.nodes.find((one) => one.name === name) : undefined;
      return node !== undefined && (await remoteOf(node.ref).state()).is === 'down';
    }),
  );
  return wanted.filter((_member, index) => !isDown[index]);
}

/**
 * Members of the DCS by role. A leader that does not answer in time would pass for a follower.
 * @throws Error unless exactly one member reports that it is the leader.
 */
async function dcsByRole(cluster: Cluster): Promise<{ leaders: StackNode[]; followers: StackNode[] }> {
  const dcs = dcsOf(cluster);
  const nodes = dcsNodes(cluster);
  const isLeader = await Promise.all(nodes.map((node) => dcs.leads(node)));
  const leaders = nodes.filter((_node, index) => isLeader[index]);
  if (leaders.length !== 1) throw new Error(`${leaders.length} members report that they are the leader`);
  return { leaders, followers: nodes.filter((node) => !leaders.includes(node)) };
}

/** Those that lead the DCS now. The election that follows blinds the observer, and renews the leader's lease. */
export async function dcsLeadersAmong(nodes: readonly StackNode[], cluster: Cluster): Promise<StackNode[]> {
  const leads = await Promise.all(
    nodes.map(
      async (node) =>
        dcsNodes(cluster).includes(node) &&
        dcsOf(cluster)
          .leads(node)
          .catch(() => false),
    ),
  );
  return nodes.filter((_node, index) => leads[index]);
}
