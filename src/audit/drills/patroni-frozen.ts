import type { DrillKind } from './define-drill.js';
import { FAILOVER, failover, hasReplica, HEAL } from './parts.js';

const FREEZE = { fault: 'process', target: 'leader', process: 'patroni', signal: 'stop' } as const;

export const patroniFrozen: DrillKind = {
  ...FAILOVER,
  name: 'patroni-frozen',
  title: 'Patroni hangs on the leader',
  failure: 'a hung Patroni',
  hits: "the leader's Patroni",
  harshness: 150,
  situations: ['leader-gone', 'patroni-hangs'],
  neededBy: ['rto', 'rpo', 'one-primary'],
  course: (standard) =>
    hasReplica(standard)
      ? failover(standard, [{ ...FREEZE, hold: 'until-failover' }, { wait: '5s' }, HEAL])
      : undefined,
};
