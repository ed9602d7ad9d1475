import type { DrillKind } from './define-drill.js';
import { killedWhileDown } from './parts.js';
import { survives } from '../../rules/weigh/failure.js';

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
    const isSurvived = survives('dcs-member-gone', standard);
    // A leader whose agent is that member demotes itself.
    const canDemote = configuration.dcsInForce?.agentIsServer && !promises.writesWithoutDcs;
    return {
      ...(canDemote && {
        forecast: { outageMs: configuration.failoverMs ?? Infinity, canLoseWrites: !promises.keepsWrites },
      }),
      steps: killedWhileDown('dcs-leader', standard),
      isSurvived,
      // Its Patroni may know only the member on its own host.
      placement: { target: 'leader', dcsLeader: 'same-host' },
    };
  },
};
