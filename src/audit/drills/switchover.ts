import type { DrillKind } from './define-drill.js';
import { hasReplica } from './parts.js';
import { survives } from '../../rules/weigh/failure.js';

const SWITCHOVER = { fault: 'operation', operation: 'switchover', target: 'leader', hold: 'until-failover' } as const;

export const switchover: DrillKind = {
  name: 'switchover',
  title: 'A planned switchover',
  failure: 'a switchover',
  hits: 'the leader',
  harshness: 70,
  situations: ['handover'],
  neededBy: ['rto'],
  demands: ['takeover', 'loses-nothing'],
  course: (standard) =>
    hasReplica(standard) ? { steps: [SWITCHOVER], isSurvived: survives('handover', standard) } : undefined,
};
