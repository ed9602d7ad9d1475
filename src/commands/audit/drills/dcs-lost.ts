import type { DrillKind } from './define-drill.js';
import { killed, killedWhileDown } from './parts.js';

export const dcsLost: DrillKind = {
  name: 'dcs-lost',
  title: 'The DCS is lost',
  failure: 'the loss of the DCS',
  hits: 'all of the DCS',
  harshness: 30,
  situations: ['dcs-gone'],
  neededBy: ['rto'],
  demands: ['writes-return'],
  course: (standard) =>
    standard.configuration.dcsMembers
      ? { steps: killed('all-dcs', standard), isSurvived: standard.promises.writesWithoutDcs }
      : undefined,
  onCluster: (twin, cluster) => [
    { ...twin, steps: killedWhileDown('all-dcs', cluster, cluster.configuration.patroni.failsafeMode) },
  ],
};
