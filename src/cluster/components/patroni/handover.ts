import { LEADER_ROLES, SYNCHRONOUS_ROLES, type PatroniMember } from './client.js';
import { readTags, type MemberTags } from './tags.js';

/** What decides which member a switchover can make the leader without risk. */
export interface Candidates {
  members: readonly Pick<PatroniMember, 'name' | 'role' | 'tags'>[];
  synchronousMode: boolean | 'quorum';
  synchronousNodeCount: number;
  /** The members that replay late on purpose. */
  delayed: readonly string[];
  /** Patroni's, which decides the tags that count. */
  version?: string | undefined;
}

/** The members that lead one after another, the last being the one that was asked for; or why there are none. */
export type WayToLead = { way: string[] } | { reason: string };

type Member = MemberTags & { name: string };

/** The most switchovers that are spent on one member. Patroni's choice of standbys may never lead to it. */
export function mostSwitchovers({ members }: Pick<Candidates, 'members'>): number {
  return members.length;
}

/**
 * The fewest switchovers that make `name` the leader. The first is one that Patroni accepts now. In synchronous mode
 * the others depend on the standbys that each new leader names, so ask again after each.
 */
export function wayToLead(name: string, cluster: Candidates): WayToLead {
  const leader = cluster.members.find(({ role }) => LEADER_ROLES.includes(role))?.name;
  if (leader === undefined) return { reason: 'the cluster has no leader' };
  const standbys = cluster.members.filter(({ role }) => SYNCHRONOUS_ROLES.includes(role)).map((one) => one.name);
  return search(leader, name, cluster, cluster.synchronousMode ? standbys : undefined);
}

/** As `wayToLead`, for a later moment at which `leader` leads. */
export function possibleWay(leader: string, name: string, cluster: Candidates): WayToLead {
  return search(leader, name, cluster);
}

/** A breadth-first search. `standbys` are those of `leader`, where they are known. */
function search(leader: string, name: string, cluster: Candidates, standbys?: readonly string[]): WayToLead {
  const members = cluster.members.map((one): Member => ({ name: one.name, ...readTags(one.tags, cluster.version) }));
  const ways = new Map<string, string[]>([[leader, []]]);
  for (const [from, way] of ways) {
    const direct = members.filter((one) => one.name !== from && !cascades(one, from, members));
    const allowed = from === leader && standbys ? standbys : namesOfStandbys(direct, cluster);
    for (const next of direct)
      if (allowed.includes(next.name) && !riskOf(next, cluster) && !ways.has(next.name))
        ways.set(next.name, [...way, next.name]);
  }
  const [way, member] = [ways.get(name), members.find((one) => one.name === name)];
  if (way) return { way };
  return { reason: member ? (riskOf(member, cluster) ?? whyNoStandby(member, leader, members)) : 'it is not a member' };
}

/** Patroni refuses only the first of these. The others it would promote. */
function riskOf({ name, nofailover, nostream }: Member, { delayed }: Candidates): string | undefined {
  if (nofailover) return 'its tag nofailover or failover_priority forbids its promotion';
  if (nostream) return "with its tag nostream it reads only the archive, and may lack the leader's last writes";
  return delayed.includes(name) ? 'it is a delayed replica, and a promotion would end the delay' : undefined;
}

/** A leader that shuts down sends its last WAL only to the replicas that stream from it. */
function cascades({ name, replicatefrom }: Member, leader: string, members: readonly Member[]): boolean {
  return ![name, leader].includes(replicatefrom ?? name) && members.some((one) => one.name === replicatefrom);
}

/**
 * The replicas that a switchover may take: in synchronous mode, with a quorum too, only those in the key /sync
 * (patroni/ha.py, get_failover_candidates). The leader fills that by sync_priority (postgresql/sync.py).
 */
function namesOfStandbys(direct: readonly Member[], { synchronousMode, synchronousNodeCount }: Candidates): string[] {
  if (!synchronousMode) return direct.map(({ name }) => name);
  const able = direct.filter(({ nosync, nostream, nofailover }) => !nosync && !nostream && !nofailover);
  const isOutranked = (one: Member): boolean =>
    able.filter((other) => other.sync_priority > one.sync_priority).length >= synchronousNodeCount;
  return able.filter((one) => synchronousMode === 'quorum' || !isOutranked(one)).map(({ name }) => name);
}

function whyNoStandby(member: Member, leader: string, members: readonly Member[]): string {
  if (cascades(member, leader, members))
    return `it streams from ${member.replicatefrom}, and may lack the leader's last writes`;
  const why = member.nosync
    ? 'its tag nosync or sync_priority excludes it from that role'
    : members.some((other) => other.name !== leader && other.sync_priority > member.sync_priority)
      ? 'Patroni prefers those with a higher sync_priority'
      : 'Patroni has not chosen it as one';
  return `a switchover takes only a synchronous standby, and ${why}`;
}
