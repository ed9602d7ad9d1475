/** Roles that can name a target. Resolved on the running cluster at the moment of injection. */
export const SELECTORS = [
  'leader',
  'old-leader',
  'any-replica',
  'all-replicas',
  'sync-standby',
  'async-standby',
  'most-lagging',
  'commit-standby',
  'read-replica',
  'remote-replica',
  'dcs-leader',
  'dcs-follower',
  'dcs-majority',
  'all-dcs',
  'haproxy',
  'active-haproxy',
  'vip-holder',
  'vip-standby',
  'standby-leader',
  'standby-replicas',
  'first-site',
  'second-site',
] as const;
export type Selector = (typeof SELECTORS)[number];

/** The part of the cluster that a role belongs to. */
export const PART_OF_ROLE: Readonly<
  Record<Selector, 'leader' | 'replica' | 'sync-standby' | 'dcs' | 'proxy' | 'several'>
> = {
  leader: 'leader',
  'old-leader': 'leader',
  'any-replica': 'replica',
  'all-replicas': 'replica',
  'async-standby': 'replica',
  'most-lagging': 'replica',
  'commit-standby': 'replica',
  'read-replica': 'replica',
  'remote-replica': 'replica',
  'sync-standby': 'sync-standby',
  'dcs-leader': 'dcs',
  'dcs-follower': 'dcs',
  'dcs-majority': 'dcs',
  'all-dcs': 'dcs',
  haproxy: 'proxy',
  'active-haproxy': 'proxy',
  'vip-holder': 'proxy',
  'vip-standby': 'proxy',
  'standby-leader': 'replica',
  'standby-replicas': 'replica',
  'first-site': 'several',
  'second-site': 'several',
};

export function isSelector(target: string): target is Selector {
  return (SELECTORS as readonly string[]).includes(target);
}

/** Returns the part of the cluster that a target belongs to; undefined for the name of a node. */
export function findPart(target: string): (typeof PART_OF_ROLE)[Selector] | undefined {
  return isSelector(target) ? PART_OF_ROLE[target] : undefined;
}

const STEP = 'step ';

/** How histories and resolved scenarios write the target `{ step: slow }`, the node of an earlier step: `step slow`. */
export function stepTarget(id: string): string {
  return `${STEP}${id}`;
}

/** The id of the step in such a target; null for a role or a name. Names of nodes have no spaces. */
export function stepOfTarget(target: string): string | null {
  return target.startsWith(STEP) ? target.slice(STEP.length) : null;
}

/** How histories and resolved scenarios write a list of targets: `leader, patroni2`. */
export function listTarget(targets: readonly string[]): string {
  return targets.join(', ');
}

/** The roles, nodes and steps that a target lists; for most, only the target itself. */
export function targetsIn(target: string): string[] {
  return target.split(/\s*,\s*/);
}

const DRAWN: readonly Selector[] = ['any-replica', 'async-standby', 'commit-standby', 'read-replica', 'dcs-follower'];

/** Whether the target is a role that draws one of several nodes. */
export function isDrawn(target: string): boolean {
  return isSelector(target) && DRAWN.includes(target);
}
