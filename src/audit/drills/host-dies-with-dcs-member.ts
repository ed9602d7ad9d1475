import type { DrillKind } from './define-drill.js';
import { FAILOVER, failover, hasReplica, HEAL, KILL_LEADER } from './parts.js';

/** Members of the DCS often share the hosts of the databases. */
export const hostDiesWithDcsMember: DrillKind = {
  ...FAILOVER,
  name: 'host-dies-with-dcs-member',
  title: "The leader's host dies with a member of the DCS",
  failure: 'the death of the leader and a member of the DCS',
  hits: "the leader's host and the DCS's leader",
  harshness: 160,
  situations: ['leader-gone', 'dcs-member-gone'],
  neededBy: ['rto'],
  // Without the majority of its DCS no node can take over.
  demands: ['writes-return', 'old-leader-returns'],
  course: (standard) => {
    if (!hasReplica(standard) || standard.promises.dcsSurvivesMember !== false) return undefined;
    const steps = [{ parallel: [KILL_LEADER, { fault: 'kill' as const, target: 'dcs-leader' }] }, HEAL];
    return { ...failover(standard, steps), isSurvived: false };
  },
  // A real host dies with all that runs on it.
  onCluster: () => [],
};
