import type { StackNode } from '../../cluster/components/cluster.js';
import { messageOf } from '../../core/errors.js';
import type { PlacedRole, Placement, Position, RolePlacement } from '../../history/placement.js';
import type { WantedPlacement } from '../../scenario/file/placement.js';
import type { MovableRole } from './roles.js';

/** A cluster, as far as a placement is about it. */
export interface PlacementContext {
  roles: readonly MovableRole[];
  findTarget: () => Promise<StackNode>;
  sharesHost: (a: StackNode, b: StackNode) => boolean;
  /** The nodes that may get the primary role. None where the scenario names its first leader. */
  candidates: readonly StackNode[];
  /** Gives a node the primary role, if it takes it. */
  switchOver: (node: StackNode) => Promise<void>;
  signal: AbortSignal;
}

/** Why roles could not be moved. */
export type Obstacles = Partial<Record<PlacedRole, string>>;

/** Moves the roles of a twin to where they are wanted. If one does not move, the primary role moves instead. */
export async function arrangePlacement(wanted: WantedPlacement, context: PlacementContext): Promise<Obstacles> {
  const obstacles = await moveRoles(wanted, context.roles, context);
  const fixed = context.roles.find(({ role }) => role in obstacles);
  const holder = fixed && (await findHolder(fixed));
  if (!fixed || !holder || wanted.target === 'vip-holder') return obstacles;
  // A role that is on the leader's host is on that of no standby.
  const isBesideLeader = (wanted[fixed.role] === 'same-host') === ['leader', 'dcs-endpoint'].includes(wanted.target);
  const leader = context.candidates.find((node) => context.sharesHost(node, holder) === isBesideLeader);
  if (!leader) return obstacles;
  await context.switchOver(leader);
  const others = context.roles.filter((one) => one !== fixed);
  return { ...obstacles, ...(await moveRoles(wanted, others, context)) };
}

/** Asks the cluster where its roles are, and changes nothing. */
export async function readPlacement(wanted: WantedPlacement, context: PlacementContext): Promise<Placement> {
  const target = await context.findTarget();
  const roles = context.roles.map(async (one): Promise<RolePlacement> => {
    const holder = await findHolder(one);
    return { role: one.role, wanted: wanted[one.role], found: holder ? locate(holder, target, context) : 'unknown' };
  });
  return { target: wanted.target, node: target.name, roles: await Promise.all(roles) };
}

async function moveRoles(
  wanted: WantedPlacement,
  roles: readonly MovableRole[],
  context: PlacementContext,
): Promise<Obstacles> {
  const obstacles: Obstacles = {};
  for (const one of roles.filter(({ role }) => wanted[role] !== undefined)) {
    const [target, holder] = await Promise.all([context.findTarget(), findHolder(one)]);
    const fitting = one.carriers.filter((node) => locate(node, target, context) === wanted[one.role]);
    if (holder && fitting.includes(holder)) continue;
    if (fitting.length === 0) obstacles[one.role] = 'its program does not run there';
    else await one.moveTo(fitting).catch((error: unknown) => (obstacles[one.role] = messageOf(error)));
    context.signal.throwIfAborted();
  }
  return obstacles;
}

/** Undefined unless exactly one node is known to have the role. */
async function findHolder({ findHolders }: MovableRole): Promise<StackNode | undefined> {
  const holders = await findHolders().catch(() => []);
  return holders.length === 1 ? holders[0] : undefined;
}

function locate(node: StackNode, target: StackNode, { sharesHost }: PlacementContext): Position {
  return sharesHost(node, target) ? 'same-host' : 'other-host';
}
