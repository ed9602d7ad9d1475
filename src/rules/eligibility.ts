import { LEADER_ROLES, SYNCHRONOUS_ROLES } from '../cluster/components/patroni/client.js';
import { parseBoolean } from '../cluster/components/patroni/values.js';
import { formatBytes } from '../core/units.js';
import { isCutFromDcs, leaderOf, tagsOf, type ClusterState, type MemberState } from './cluster-state.js';

/** A replica, and why Patroni would not promote it; null: it may. */
export interface Candidate {
  member: MemberState;
  obstacle: string | null;
}

/** Every replica, those first that may be promoted, by least lag and then by priority. */
export function candidatesOf(cluster: ClusterState): Candidate[] {
  return cluster.members
    .filter(({ role }) => !LEADER_ROLES.includes(role))
    .map((member) => ({ member, obstacle: obstacleOf(member, cluster) }))
    .sort(
      (a, b) =>
        Number(a.obstacle !== null) - Number(b.obstacle !== null) ||
        lagOf(a.member) - lagOf(b.member) ||
        priorityOf(b.member) - priorityOf(a.member),
    );
}

const lagOf = ({ lagBytes }: MemberState) => lagBytes ?? Number.POSITIVE_INFINITY;
const priorityOf = (member: MemberState): number => tagsOf(member).failover_priority;

/** The states of a member whose PostgreSQL works. */
export const RUNNING: readonly string[] = ['running', 'streaming', 'in archive recovery'];

/** The rules of Patroni's leader race (ha.py, is_healthiest_node), and what has to work for it to take part. */
function obstacleOf(member: MemberState, cluster: ClusterState): string | null {
  const limitation = limitationOf(member);
  if (limitation !== null) return limitation;
  if (isCutFromDcs(member, cluster)) return 'cannot reach the DCS';
  const { patroni, members, scheduledSwitchover: scheduled } = cluster;
  const isOfSyncKey = ({ role }: MemberState) => !patroni.synchronousMode || SYNCHRONOUS_ROLES.includes(role);
  // With a quorum any replica may win, if enough voters are not ahead of it.
  if (!isOfSyncKey(member) && (!patroni.quorumCommit || scheduled)) return 'not a synchronous standby';
  const others = members.filter(
    (other) => other !== member && other !== leaderOf(cluster) && limitationOf(other) === null,
  );
  // Without a leader, a switchover is due at once, and lag does not count (manual_failover_process_no_leader).
  if (scheduled?.to === member.name) return null;
  const named = others.find(({ name }) => name === scheduled?.to);
  if (named) return `a switchover to ${named.name} is scheduled`;
  const rivals = others.filter(isOfSyncKey);
  return (
    positionObstacle(member, cluster) ?? missingVotes(member, rivals, cluster) ?? blockingRival(member, rivals, cluster)
  );
}

/** Why the others neither yield to it nor count its vote (ha.py, failover_limitation). */
function limitationOf(member: MemberState): string | null {
  if (tagsOf(member).nofailover) {
    const tag = member.tags['nofailover'];
    if (tag == null) return `failover_priority ${priorityOf(member)}`;
    return typeof tag === 'string' && parseBoolean(tag) !== true
      ? `nofailover: the text ${JSON.stringify(tag)} counts as set`
      : 'nofailover';
  }
  if (!RUNNING.includes(member.state)) return member.state;
  if (!member.answers) return 'its Patroni does not answer';
  return member.watchdogFailed ? 'its watchdog does not work' : null;
}

function positionObstacle({ lagBytes, timeline }: MemberState, cluster: ClusterState): string | null {
  const limit = cluster.patroni.maximumLagOnFailoverBytes;
  if (!cluster.scheduledSwitchover && lagBytes !== null && lagBytes > limit) {
    return `lag ${formatBytes(lagBytes)}, more than maximum_lag_on_failover ${formatBytes(limit)}`;
  }
  if (!cluster.checksTimeline || cluster.isStandbyCluster) return null;
  if (timeline === null) return 'check_timeline: its timeline is unknown';
  const current = leaderOf(cluster)?.timeline ?? 0;
  return timeline < current ? `check_timeline: on timeline ${timeline}, not ${current}` : null;
}

/** A winner has to see so many voters that one of them has every commit (quorum.py: voters − synchronous_node_count). */
function missingVotes(member: MemberState, rivals: readonly MemberState[], cluster: ClusterState): string | null {
  if (!cluster.patroni.synchronousMode || !cluster.patroni.quorumCommit) return null;
  const voters = cluster.members.filter(({ role }) => SYNCHRONOUS_ROLES.includes(role));
  const needed = Math.max(0, voters.length - cluster.synchronousNodeCount) + (voters.includes(member) ? 0 : 1);
  return rivals.length < needed ? `no quorum: ${rivals.length} of ${needed} votes of other standbys` : null;
}

/** A replica yields to one that is as far and has a higher priority, without asking whether that one can win. */
function blockingRival(member: MemberState, rivals: readonly MemberState[], cluster: ClusterState): string | null {
  const blocking = rivals.find(
    (rival) =>
      priorityOf(rival) > priorityOf(member) &&
      lagOf(rival) <= lagOf(member) &&
      (isCutFromDcs(rival, cluster) || positionObstacle(rival, cluster) !== null),
  );
  return blocking ? `yields to the failover_priority of ${blocking.name}` : null;
}
