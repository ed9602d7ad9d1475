import type { DrillKind } from './define-drill.js';
import { killedWhileDown } from './parts.js';
import { survives } from '../../rules/weigh/failure.js';

export const dcsLost: DrillKind = {
  name: 'dcs-lost',
  title: 'The DCS is lost',
  failure: 'the loss of the DCS',
  hits: 'all of the DCS',
  harshness: 30,
  situations: ['dcs-gone'],
  neededBy: ['rto'],
  demands: ['writes-return'],
  // The same steps run after the runbook, which may turn failsafe mode on.
  course: (standard) =>
    standard.configuration.dcsMembers
      ? { steps: killedWhileDown('all-dcs', standard, true), isSurvived: survives('dcs-gone', standard) }
      : undefined,
  onCluster: (twin, cluster) => [
    { ...twin, steps: killedWhileDown('all-dcs', cluster, cluster.configuration.patroni.failsafeMode) },
  ],
};
