import type { StackDcs } from '../../cluster/components/dcs-models.js';
import { formatBound, formatBytes } from '../../core/units.js';
import type { EffectiveConfig } from '../../history/events.js';
import { predict } from '../../verdict/model/predictions.js';
import { isBehindInReplay, leaderOf, type ClusterState, type MemberState } from '../../rules/cluster-state.js';
import { confirmersOf } from '../../rules/confirmers.js';
import { candidatesOf, type Candidate } from '../../rules/eligibility.js';

/** What the bounds follow from besides Patroni's settings: how clients reach the cluster, and its DCS. */
export interface Surroundings {
  config: EffectiveConfig;
  dcs: StackDcs;
  writePacingMs: number;
}

/**
 * What would happen if the host of the leader died now. The bounds are those that a report would have.
 *
 * "if patroni1 died now: 19 – 34 s without writes, up to 20 s of it ttl; eligible:
 * patroni3 (lag 4 MB), not patroni2 (…)"
 */
export function describeForecast(cluster: ClusterState, surroundings: Surroundings): string {
  const leader = leaderOf(cluster);
  if (cluster.isStandbyCluster) return 'a standby cluster: it follows another one, and takes no writes';
  if (!leader && cluster.isPaused)
    return 'no node has the leader key, and Patroni is paused: PostgreSQL stays as it is';
  if (!leader) return 'there is no leader: no node takes writes';
  const candidates = candidatesOf(cluster);
  const eligible = candidates.filter(({ obstacle }) => obstacle === null);
  const when = leader.answers ? `if ${leader.name} died now` : `${leader.name} is the leader and does not answer`;
  if (cluster.isPaused) return `${when}: no failover, Patroni is paused; ${describeCandidates(candidates)}`;
  if (eligible.length === 0) return `${when}: no failover, no replica is eligible; ${describeCandidates(candidates)}`;
  const winners = eligible.map(({ member }) => member);
  return `${when}: ${describeOutage(winners, cluster, surroundings)}; ${describeCandidates(candidates)}`;
}

/** The worst case among the possible winners: which of them is ahead is decided only when the leader dies. */
function describeOutage(winners: readonly MemberState[], cluster: ClusterState, surroundings: Surroundings): string {
  const { outage } = predict({ ...surroundings, mode: 'gone' });
  const least = Math.floor(outage.minMs / 1000);
  const ifWins = (some: readonly MemberState[]) =>
    some.length === winners.length ? '' : ` if ${some.map(({ name }) => name).join(' or ')} wins`;
  const alone = winners.filter((winner) => confirmersOf(winner, cluster).length === 0);
  if (cluster.patroni.synchronousModeStrict && alone.length > 0) {
    const lack = cluster.members.length === 2 ? 'two members' : 'no other standby to confirm a commit';
    return `no writes until it is back${ifWins(alone)}, and for at least ${least} s (synchronous_mode_strict with ${lack})`;
  }
  const behind = winners.filter(isBehindInReplay);
  if (behind.length > 0)
    return `at least ${least} s without writes, and no upper bound${ifWins(behind)}: WAL has to be replayed first`;
  const ofTtl = `up to ${formatBound(cluster.patroni.ttlMs)} of it ttl`;
  return `${least} – ${Math.ceil(outage.maxMs / 1000)} s without writes, ${ofTtl}`;
}

/** "eligible: patroni3 (lag 4 MB), not patroni2 (nofailover)". */
function describeCandidates(candidates: readonly Candidate[]): string {
  const eligible = candidates.filter(({ member, obstacle }) => obstacle === null && !member.stream);
  const others = candidates.filter(({ obstacle }) => obstacle !== null);
  const names = eligible.map(({ member }) => `${member.name} (${describeLag(member)})`);
  const refused = others.map(({ member: { name }, obstacle }) => `${name} (${obstacle ?? ''})`);
  if (candidates.length === 0) return 'there is no replica';
  const no = refused.length === 0 ? '' : `${names.length === 0 ? '' : ', '}not ${refused.join(', not ')}`;
  const stale = candidates.flatMap(({ member, obstacle }) => (obstacle === null && member.stream ? member : []));
  const list = names.length + refused.length === 0 ? [] : [`eligible: ${names.join(', ')}${no}`];
  return [...list, ...stale.map(describeStale)].join('; ');
}

/** Patroni's leader race compares positions, and never asks whether a replica streams (ha.py, _is_healthiest_node). */
function describeStale(member: MemberState): string {
  const what = member.stream === 'lost' ? 'receives no WAL' : 'does not stream at the moment';
  return `${member.name} ${what} (${describeLag(member)}), but Patroni would promote it unless another replica is ahead`;
}

function describeLag(member: MemberState): string {
  const { lagBytes, backlogBytes, isReplayPaused } = member;
  if (isBehindInReplay(member))
    return `${isReplayPaused ? 'replay paused, ' : ''}${formatBytes(backlogBytes)} to replay`;
  if (lagBytes === null) return 'lag unknown';
  return lagBytes === 0 ? 'no lag' : `lag ${formatBytes(lagBytes)}`;
}
