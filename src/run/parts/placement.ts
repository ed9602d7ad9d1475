import { patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { dcsNodes } from '../../cluster/components/dcs-registry.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { seededRandom } from '../../core/random.js';
import { isMisplaced } from '../../history/placement.js';
import { resolveTarget, type ResolveContext } from '../../scenario/faults/resolve.js';
import { hitsSite } from '../../scenario/faults/target-schema.js';
import { findZone, sharesHost } from '../../scenario/faults/whole-host.js';
import type { WantedPlacement } from '../../scenario/file/placement.js';
import { listFaults } from '../../scenario/file/steps.js';
import { withoutApplyDelay } from '../config/apply-delay.js';
import { arrangePlacement, readPlacement, type Obstacles, type PlacementContext } from '../placement/arrange.js';
import { findDcsEndpoint, listMovableRoles } from '../placement/roles.js';
import { stamp, type RunState } from '../run-state.js';
import { makeLeader } from './first-leader.js';
import type { ReadyStack, PartHooks } from './part.js';
import { nameMembers } from '../../cluster/topology/member-names.js';

/** Arranges a twin as `placement` says, and records where the roles are before the fault. A user's cluster is only read. */
export function placement(run: RunState, wanted: WantedPlacement): PartHooks {
  let obstacles: Obstacles = {};
  return {
    stackReady: async (stack) => {
      if (!stack.cluster.isUserProject) obstacles = await arrangePlacement(wanted, createContext(wanted, stack, run));
    },
    beforeFaults: async (stack) => {
      const context = createContext(wanted, stack, run);
      if (context.roles.length === 0) return;
      const found = await readPlacement(wanted, context);
      const usual = stack.cluster.isUserProject ? 'a drill does not move it on your cluster' : 'it did not stay';
      const roles = found.roles.map((one) =>
        isMisplaced(one) ? { ...one, reason: obstacles[one.role] ?? usual } : one,
      );
      const dcsEndpoint = (await context.findEndpoint())?.name;
      run.record({ kind: 'placement', ...stamp(run, 'runner'), placement: { ...found, roles, dcsEndpoint } });
    },
  };
}

function createContext(
  { target }: WantedPlacement,
  { cluster, remotes, targets }: ReadyStack,
  { options: { scenario, settings, seed }, signal }: RunState,
): PlacementContext & { findEndpoint: () => Promise<StackNode | undefined> } {
  const resolving: ResolveContext = { ...remotes, cluster, signal, random: seededRandom(seed), oldLeader: () => null };
  const find = async (role: string): Promise<StackNode> => {
    const [node] = await resolveTarget(role, resolving);
    if (!node) throw new Error(`no node is ${role}`);
    return node;
  };
  const findEndpoint = async (): Promise<StackNode | undefined> =>
    cluster.isUserProject ? undefined : findDcsEndpoint(await find('leader'), resolving);
  // Through an agent or a proxy, Patroni has no connection to a member. The agent may be the member on its host.
  const findNearestMember = async (): Promise<StackNode> => {
    const leader = await find('leader');
    return dcsNodes(cluster).find((member) => sharesHost(member, leader, cluster)) ?? find('dcs-leader');
  };
  const [members, all] = [patroniNodes(cluster), listMovableRoles(resolving)];
  const own = all.find(({ role }) => target === 'vip-holder' && role === 'virtualIp');
  // A site that fails as a whole is one host here.
  const isOfSite = listFaults(scenario.steps).some(hitsSite);
  const failsWith = (a: StackNode, b: StackNode): boolean =>
    sharesHost(a, b, cluster) ||
    (isOfSite && findZone(a, cluster) !== undefined && findZone(a, cluster) === findZone(b, cluster));
  const isOfEndpoint = target === 'dcs-endpoint';
  const possible = own?.carriers ?? (isOfEndpoint ? dcsNodes(cluster) : members);
  const canBeHit = (node: StackNode): boolean => possible.some((one) => failsWith(one, node));
  const { firstLeader, tags } = nameMembers(scenario.stack);
  return {
    roles: all.filter((one) => one !== own && one.carriers.some(canBeHit)),
    findTarget: async () => (isOfEndpoint ? ((await findEndpoint()) ?? findNearestMember()) : find(target)),
    findEndpoint,
    sharesHost: failsWith,
    candidates: firstLeader === undefined ? members.filter(({ name }) => !readTags(tags?.[name]).nofailover) : [],
    switchOver: async ({ name }) => {
      const before = await find('leader');
      // The user's mistake may keep that node from leading. The drill then runs under the old leader, and says so.
      await withoutApplyDelay(settings, targets, () =>
        makeLeader(cluster, name, signal).catch(() => makeLeader(cluster, before.name, signal)),
      );
    },
    signal,
  };
}
