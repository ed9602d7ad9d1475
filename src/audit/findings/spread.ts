import type { Situation } from '../../rules/rule.js';
import type { Standard } from '../../rules/weigh/standard.js';
import type { Drill } from '../plan/plan.js';

/** By how much two runs differ whose fault comes at the same point of the leader's HA loop. */
const AIMED_SPREAD_MS = 1000;
/** The failures that a twin aims at that loop, and whose outage it decides. */
const OF_LEADER: readonly Situation[] = ['leader-gone', 'patroni-dies', 'postgres-dies'];

/** Returns by how much the outages of two equal runs of a drill can differ. */
export function findSpreadMs(drill: Drill | undefined, { configuration, promises }: Standard): number {
  if (!drill?.situations.some((one) => OF_LEADER.includes(one))) return promises.spreadMs;
  // No fault is aimed at the proxy's checks, or at the random timeout of an election in the DCS.
  const { proxy, dcsLeaderMs = 0, dcsElectionMs = 0 } = configuration;
  const mayElect = dcsLeaderMs > 0 || drill.situations.includes('dcs-member-gone');
  const unaimedMs = (proxy?.interMs ?? 0) + (mayElect ? dcsElectionMs : 0);
  return Math.min(promises.spreadMs, AIMED_SPREAD_MS + unaimedMs);
}
