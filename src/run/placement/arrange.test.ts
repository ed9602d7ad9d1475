import { expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import { isMisplaced, PLACED_ROLES, POSITIONS, type PlacedRole } from '../../history/placement.js';
import { arrangePlacement, readPlacement, type PlacementContext } from './arrange.js';

const HOSTS = ['db1', 'db2', 'db3'].map((name) => ({ name }) as StackNode);
type Holders = Record<PlacedRole | 'leader', number>;

/** Three hosts, with the roles on those of these indexes. The role `fixed` cannot be moved. */
function createCluster(at: Holders, fixed?: PlacedRole): PlacementContext {
  const give = (role: keyof Holders, node?: StackNode): Promise<void> => {
    if (role === fixed || !node) return Promise.reject(new Error('it stays'));
    at[role] = HOSTS.indexOf(node);
    return Promise.resolve();
  };
  return {
    roles: PLACED_ROLES.map((role) => ({
      role,
      carriers: HOSTS,
      findHolders: () => Promise.resolve(HOSTS.filter((_host, index) => index === at[role])),
      moveTo: ([first]) => give(role, first),
    })),
    findTarget: () => Promise.resolve(HOSTS[at.leader] as StackNode),
    sharesHost: (a, b) => a === b,
    candidates: HOSTS,
    switchOver: (node) => give('leader', node),
    signal: new AbortController().signal,
  };
}

const ALL_ON_LEADER = { target: 'leader', dcsLeader: 'same-host', virtualIp: 'same-host' } as const;

it.each([undefined, ...PLACED_ROLES])('reaches a placement from every other, with %s fixed', async (fixed) => {
  for (const virtualIp of POSITIONS)
    for (let start = 0; start < 27; start += 1) {
      const at = { leader: start % 3, dcsLeader: Math.floor(start / 3) % 3, virtualIp: Math.floor(start / 9) };
      await arrangePlacement({ ...ALL_ON_LEADER, virtualIp }, createCluster(at, fixed));
      expect([at.dcsLeader, at.virtualIp === at.leader]).toEqual([at.leader, virtualIp === 'same-host']);
      expect(fixed !== undefined || at.leader === start % 3).toBe(true);
    }
});

it('keeps a named first leader, and tells which role is elsewhere for that', async () => {
  const cluster = { ...createCluster({ leader: 0, dcsLeader: 1, virtualIp: 2 }, 'virtualIp'), candidates: [] };
  expect(await arrangePlacement(ALL_ON_LEADER, cluster)).toEqual({ virtualIp: 'it stays' });
  const { node, roles } = await readPlacement(ALL_ON_LEADER, cluster);
  expect([node, ...roles.filter(isMisplaced).map(({ role }) => role)]).toEqual(['db1', 'virtualIp']);
});

it('reads a cluster without moving a role, and does not guess where one is', async () => {
  const at = { leader: 0, dcsLeader: 1, virtualIp: -1 };
  const { roles } = await readPlacement(ALL_ON_LEADER, createCluster(at));
  expect(roles.map(({ found }) => found)).toEqual(['other-host', 'unknown']);
  expect(at).toEqual({ leader: 0, dcsLeader: 1, virtualIp: -1 });
});
