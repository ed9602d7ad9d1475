import type { DrillKind } from './define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { FAILOVER, failover, hasReplica, HEAL, KILL_LEADER } from './parts.js';

/** The leader gets ahead of its replicas for no longer than wal_sender_timeout. */
const LONGEST_DIVERGENCE_MS = 60_000;
const CUT = { fault: 'partition', target: 'all-replicas', from: 'leader' } as const;

export const divergedLeaderReturns: DrillKind = {
  ...FAILOVER,
  name: 'diverged-leader-returns',
  title: 'The leader dies ahead of its replicas, and returns',
  failure: 'a leader that failed ahead of its replicas',
  hits: 'replication, then leader',
  harshness: 130,
  situations: ['leader-gone', 'divergence'],
  neededBy: ['rto', 'rpo', 'integrity'],
  course: (standard) => {
    if (!hasReplica(standard)) return undefined;
    return {
      ...failover(standard, [{ ...CUT, hold: `${aheadS(standard)}s` }, KILL_LEADER, HEAL]),
      title: `The leader dies ${aheadS(standard)} s ahead of its replicas, and returns`,
    };
  },
  // Only replication is cut, since the hosts may carry the DCS too. A leader that cannot be killed is cut off instead.
  onCluster: (twin, cluster) => {
    const ahead = { ...CUT, ports: cluster.ports, hold: `${aheadS(cluster)}s` };
    const cutOff = { fault: 'partition', target: 'leader', hold: 'until-failover' } as const;
    // A real host dies with all its programs, so the report says which roles it had.
    const placed = { ...twin, placement: { target: 'leader' as const } };
    return [
      { ...placed, steps: [ahead, KILL_LEADER, HEAL] },
      { ...placed, title: 'The leader is cut off ahead of its replicas, and returns', steps: [ahead, cutOff, HEAL] },
    ];
  },
};

/** Beyond the objective, or the drill itself would bound the loss. Commits that wait for a standby cannot get ahead. */
function aheadS({ promises: { keepsWrites }, objectives: { rpoMs = 0 } }: Standard): number {
  const beyondMs = 1.25 * rpoMs;
  return 2 + (keepsWrites || beyondMs > LONGEST_DIVERGENCE_MS ? 0 : Math.ceil(beyondMs / 1000));
}
