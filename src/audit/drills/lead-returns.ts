import type { DrillKind } from './define-drill.js';
import { leadTo } from './parts.js';

/** Ends a game day that has left the lead elsewhere. As a run of its own, it has the lease and the checks of any other. */
export const leadReturns: DrillKind = {
  name: 'lead-returns',
  title: 'The primary role is switched back to the first leader',
  failure: 'the switchover back',
  hits: 'the leader',
  harshness: 200,
  situations: ['handover'],
  neededBy: [],
  demands: ['loses-nothing'],
  isOnlyReal: true,
  course: () => ({ steps: [], isSurvived: true, recoveryTimeout: '15s' }),
  onCluster: (course, cluster) => [
    { ...course, title: `${cluster.leader} is the leader again`, steps: [leadTo(cluster.leader, cluster)] },
  ],
};
