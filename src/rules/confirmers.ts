import { mayConfirm } from '../verdict/hazards/promises.js';
import { isCutFromDcs, leaderOf, tagsOf, type ClusterState, type MemberState } from './cluster-state.js';
import { RUNNING } from './eligibility.js';

/** The replicas that would confirm the commits of `winner` in strict synchronous mode, with the leader dead. */
export function confirmersOf(winner: MemberState, cluster: ClusterState): MemberState[] {
  const others = cluster.members.filter((member) => member !== winner && member !== leaderOf(cluster));
  return others.filter((member) => {
    // Only its Patroni can point it to the new leader.
    const follows = RUNNING.includes(member.state) && member.answers && !isCutFromDcs(member, cluster);
    const cascades = others.some((other) => other !== member && other.name === tagsOf(member).replicatefrom);
    return follows && !cascades && mayConfirm(tagsOf(member), winner.version);
  });
}

/** How many running replicas never confirm a commit, by their tags. */
export function unconfirmingReplicas(cluster: ClusterState): number {
  const leader = leaderOf(cluster);
  return cluster.members.filter(
    (member) =>
      member !== leader && RUNNING.includes(member.state) && !mayConfirm(tagsOf(member), (leader ?? member).version),
  ).length;
}
