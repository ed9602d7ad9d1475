import type { DrillKind } from './define-drill.js';
import { HEAL, seconds } from './parts.js';
import { holdMs } from '../../rules/question/durations.js';

export const diskStalls: DrillKind = {
  name: 'disk-stalls',
  title: "The leader's disk stalls",
  failure: 'a stalled disk',
  hits: "the leader's disk",
  harshness: 180,
  situations: ['disk-hangs'],
  neededBy: [],
  demands: ['writes-return'],
  noRemedy:
    'No setting prevents this: Patroni goes on renewing its key, and feeding a watchdog. ' +
    'Alert on commits that hang, and power the host off.',
  course: ({ configuration }) => ({
    steps: [{ fault: 'disk-stall', target: 'leader', hold: seconds(holdMs(configuration, {})) }, HEAL],
    isSurvived: false,
    forces: ['outage', 'hang', 'unanswered'],
  }),
  onCluster: () => 'twin-only',
};
