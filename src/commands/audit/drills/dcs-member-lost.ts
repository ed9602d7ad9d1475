import type { DrillKind } from './define-drill.js';
import { killed, killedWhileDown } from './parts.js';

export const dcsMemberLost: DrillKind = {
  name: 'dcs-member-lost',
  title: 'One member of the DCS is lost',
  failure: 'a lost member of the DCS',
  hits: "the DCS's leader",
  harshness: 20,
  situations: ['dcs-member-gone'],
  neededBy: ['rto'],
  demands: ['writes-return', 'leader-stays'],
  course: (standard) => {
    const { configuration, promises } = standard;
    if ((configuration.dcsMembers ?? 0) < 2) return undefined;
    const isSurvived = promises.writesWithoutDcs || promises.dcsSurvivesMember === true;
    // The primary's Patroni may know only the member on its own host.
    return {
      steps: killed('dcs-leader', standard),
      isSurvived,
      placement: { target: 'leader', dcsLeader: 'same-host' },
    };
  },
  onCluster: (twin, cluster) => [{ ...twin, steps: killedWhileDown('dcs-leader', cluster) }],
};
