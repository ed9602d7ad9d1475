import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import { dcsNodes, dcsOf } from '../../cluster/components/dcs-registry.js';
import { holdersOf, movingAddresses, usersAddress } from '../../cluster/components/vip/holders.js';
import { moveAddress } from '../../cluster/components/vip/move.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import type { PlacedRole } from '../../history/placement.js';
import { dcsLeadersAmong, type ResolveContext } from '../../scenario/faults/resolve.js';
import { listConnections } from '../../infra/remote/connections.js';

/** A role that one of several nodes has. */
export interface MovableRole {
  role: PlacedRole;
  /** The nodes that can have it. */
  carriers: readonly StackNode[];
  /** Those that have it now: one in a healthy cluster. */
  findHolders: () => Promise<StackNode[]>;
  /** Gives it to one of these carriers. @throws the reason why it does not go there, or does not stay. */
  moveTo: (wanted: readonly StackNode[]) => Promise<void>;
}

export function listMovableRoles({ cluster, remoteOf, signal }: ResolveContext): MovableRole[] {
  const dcsLeader: MovableRole = {
    role: 'dcsLeader',
    carriers: dcsNodes(cluster),
    findHolders: () => dcsLeadersAmong(dcsNodes(cluster), cluster),
    moveTo: (wanted) => moveDcsLeader(wanted, cluster, signal),
  };
  const [moving = usersAddress(cluster, cluster.topology.routes)] = movingAddresses(cluster);
  if (!moving) return [dcsLeader];
  const virtualIp: MovableRole = {
    role: 'virtualIp',
    carriers: moving.nodes,
    findHolders: async () => (await holdersOf(remoteOf, moving)).holders,
    moveTo: (wanted) => moveAddress(moving, wanted, { cluster, remoteOf, signal }),
  };
  return [dcsLeader, virtualIp];
}

/** The member of the DCS to which a Patroni talks. It draws one at its start, and keeps it until a request fails. */
export async function findDcsEndpoint(
  node: StackNode,
  { cluster, remoteOf }: ResolveContext,
): Promise<StackNode | undefined> {
  const peers = (await listConnections(remoteOf(node.ref))).map(({ peer }) => peer.address);
  // It can have an idle connection left to the member that it asked for the list of members.
  const count = ({ ip }: StackNode): number => peers.filter((peer) => peer === ip).length;
  const used = dcsNodes(cluster).filter((member) => count(member) > 0);
  return used.toSorted((a, b) => count(b) - count(a))[0];
}

async function moveDcsLeader([successor]: readonly StackNode[], cluster: Cluster, signal: AbortSignal): Promise<void> {
  const { moveLeader, model } = dcsOf(cluster);
  if (!moveLeader || !successor) throw new Error(`a twin cannot choose the leader of ${model.title}`);
  const attempt = async (): Promise<Seen<null>> => {
    const [leader] = await dcsLeadersAmong(dcsNodes(cluster), cluster);
    if (leader === successor) return { done: true, value: null };
    if (leader) await moveLeader(leader, successor);
    return { done: false, saw: `${leader?.name ?? 'no member'} leads` };
  };
  const what = `${successor.name} as the leader of ${model.title}`;
  await waitFor(attempt, { what, timeoutMs: timeout('targetFound'), intervalMs: 250, signal });
}
