import type { DrillKind } from './define-drill.js';
import { FAILOVER, hasReplica, HEAL } from './parts.js';
import { survives } from '../../rules/weigh/failure.js';

const STOP = { fault: 'stop', target: 'leader', hold: 'until-failover' } as const;

export const leaderStops: DrillKind = {
  name: 'leader-stops',
  title: 'Patroni is stopped on the leader',
  failure: 'a stopped Patroni',
  hits: "the leader's Patroni",
  harshness: 80,
  situations: ['handover'],
  neededBy: ['rto'],
  demands: [...FAILOVER.demands, 'loses-nothing'],
  isOnlyReal: true,
  course: (standard) =>
    hasReplica(standard) ? { steps: [STOP, HEAL], isSurvived: survives('handover', standard) } : undefined,
};
