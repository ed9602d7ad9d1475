import type { DrillKind } from './define-drill.js';
import { FAILOVER, failover, hasReplica, HEAL, KILL_LEADER, seconds } from './parts.js';

export const consumerFollows: DrillKind = {
  ...FAILOVER,
  name: 'consumer-follows',
  title: "The leader's host dies under a logical consumer",
  failure: 'a dead leader with a logical consumer',
  hits: "the leader's host",
  harshness: 170,
  situations: ['leader-gone', 'consumer-moves'],
  neededBy: ['rto', 'integrity'],
  course: (standard) => {
    const { consumerSlot, patroni } = standard.configuration;
    if (!hasReplica(standard) || !consumerSlot) return undefined;
    // After a fix, Patroni needs a loop on the leader and one on each replica to copy the slot, and restarts the replicas.
    const wait = seconds(2 * patroni.loopWaitMs + 5000);
    return { ...failover(standard, [{ wait }, KILL_LEADER, HEAL]), consumer: consumerSlot };
  },
  onCluster: () => 'twin-only',
};
