import type { Base } from './events.js';

/** The roles that can be on any host, and that make its loss worse. */
export const PLACED_ROLES = ['dcsLeader', 'virtualIp'] as const;
export type PlacedRole = (typeof PLACED_ROLES)[number];

/** Where a role is, seen from the host that is about to fail. */
export const POSITIONS = ['same-host', 'other-host'] as const;
export type Position = (typeof POSITIONS)[number];

export interface RolePlacement {
  role: PlacedRole;
  /** Absent: the scenario takes either. */
  wanted?: Position | undefined;
  found: Position | 'unknown';
  /** Why it is not where it was wanted. */
  reason?: string | undefined;
}

/** Where the roles were before the first fault. Those that cannot share a host with the target are left out. */
export interface Placement {
  /** The scenario's `placement.target`, and the node that it stood for. */
  target: string;
  node: string;
  roles: RolePlacement[];
  /** The member of the DCS to which the leader's Patroni talked, if it was seen to talk to one. */
  dcsEndpoint?: string | undefined;
}

export interface PlacementRead extends Base {
  kind: 'placement';
  placement: Placement;
}

export function isMisplaced({ wanted, found }: RolePlacement): boolean {
  return wanted !== undefined && wanted !== found;
}
