import { ROUTES_KIND } from '../../../history/cluster-state.js';
import { readDynamicConfig } from '../../components/patroni/dynamic-config.js';
import { wayToLead } from '../../components/patroni/handover.js';
import { readTags } from '../../components/patroni/tags.js';
import { consentName, type Impact, type Stake, type StateKind } from '../kind.js';
import type { DcsState, DeadRoutes, Obstacle, StateReading } from '../reading.js';
import { adviseSwitchover } from '../switch-back.js';

type WarnedRoute = DeadRoutes['routes'][number];

/** The routes that the rules know to be dead under some leader, whether or not our load uses them. */
export const routes: StateKind = {
  name: ROUTES_KIND,
  stakes: (state, impact) => listNewLeaders(state, impact).flatMap((member) => findStake(state, member)),
  compare: (before, after) => {
    const first = before.dcs?.leader;
    if (!first || !after.dcs?.leader || !after.deadRoutes) return [];
    const lost = findLostRoutes(after, first);
    if (lost.length === 0) return [];
    const { leader } = after.dcs;
    const { scope, whyNotRestored: obstacles = [] } = after.deadRoutes;
    const candidate = findCandidate(after, after.dcs, first);
    const why = obstacles.length > 0 ? ` The first leader was not restored: ${formatObstacles(obstacles)}.` : '';
    const advice = adviseSwitchover({
      ...{ scope, obstacles, candidate: candidate ?? first, isCandidateReady: candidate !== undefined },
      leader: after.members.find(({ name }) => name === leader) ?? { name: leader },
    });
    return [`Clients of ${formatRoutes(lost)} are still cut off, since ${leader} is the leader.${why} ${advice}`];
  },
};

/** Returns the routes that are dead under the present leader, and that `first` would serve. */
export function findLostRoutes({ dcs, deadRoutes }: StateReading, first: string): WarnedRoute[] {
  const leader = dcs?.leader ?? first;
  return (deadRoutes?.routes ?? []).filter(({ leaders }) => leaders.includes(leader) && !leaders.includes(first));
}

/** Returns the members that a scenario can make the leader. */
function listNewLeaders({ dcs, members }: StateReading, { movesLead, handsOverTo }: Impact): readonly string[] {
  const all = members.map(({ name }) => name);
  if (!movesLead) return [];
  if (!handsOverTo || !dcs) return all;
  const config = readDynamicConfig(dcs.config);
  const choosesStandbys = Boolean(config.synchronous_mode) && all.length - 1 > config.synchronous_node_count;
  const hasCascade = dcs.members.some(({ tags }) => readTags(tags).replicatefrom !== undefined);
  if (!choosesStandbys && !hasCascade) return handsOverTo;
  // A handover can pass through any member. The present leader cuts off nobody who is served now.
  return all.filter((name) => name !== dcs.leader || handsOverTo.includes(name));
}

function findStake({ dcs, deadRoutes }: StateReading, member: string): Stake[] {
  const eligible = dcs?.members.filter(({ name, tags }) => name === dcs.leader || !readTags(tags).nofailover);
  // No change of the leader makes a route worse that is dead under all of them.
  const isServed = ({ leaders }: WarnedRoute): boolean => eligible?.some(({ name }) => !leaders.includes(name)) ?? true;
  const dead = (deadRoutes?.routes ?? []).filter((route) => route.leaders.includes(member) && isServed(route));
  if (dead.length === 0) return [];
  const rules = [...new Set(dead.map(({ rule }) => rule))].join(', ');
  const text =
    `While ${member} is the leader, clients of ${formatRoutes(dead)} are cut off (rule ${rules}). ` +
    `A run that leaves ${member} as the leader switches back at its end, also after Ctrl-C, if that is safe.`;
  return [{ consent: consentName('route', member), text, cutsOff: true }];
}

/** Returns a member that serves the lost routes and that one switchover makes the leader; `first` if it can. */
function findCandidate(state: StateReading, dcs: DcsState, first: string): string | undefined {
  const config = readDynamicConfig(dcs.config);
  const candidates = {
    members: dcs.members,
    synchronousMode: config.synchronous_mode,
    synchronousNodeCount: config.synchronous_node_count,
    delayed: listDelayedMembers(state),
  };
  const dead = (state.deadRoutes?.routes ?? []).filter(({ leaders }) => !leaders.includes(first));
  return [first, ...dcs.members.map(({ name }) => name)].find((name) => {
    if (!isStreaming(state, name) || dead.some(({ leaders }) => leaders.includes(name))) return false;
    const found = wayToLead(name, candidates);
    return 'way' in found && found.way.length === 1;
  });
}

export function isStreaming({ members }: StateReading, member: string): boolean {
  return members.some(({ name, receiver }) => name === member && receiver?.status === 'streaming');
}

export function listDelayedMembers({ members }: StateReading): string[] {
  return members.filter(({ server }) => server?.applyDelayMs).map(({ name }) => name);
}

function formatObstacles(obstacles: readonly Obstacle[]): string {
  return [...new Set(obstacles.map(({ text }) => text))].join(', and ');
}

function formatRoutes(dead: readonly WarnedRoute[]): string {
  return [...new Set(dead.map(({ route }) => route))].join(' and of ');
}
