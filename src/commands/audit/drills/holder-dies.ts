import type { DrillKind } from './define-drill.js';
import { atHolder, boundByHeal, whySingle } from './parts.js';

const KILL_HOLDER = { fault: 'kill', target: 'vip-holder', wholeHost: true } as const;

/** The host may also have the leader, a standby or a member of the DCS. */
export const holderDies: DrillKind = {
  name: 'holder-dies',
  title: "The virtual IP's host dies",
  failure: "the death of the virtual IP's host",
  hits: "the virtual IP's host",
  harshness: 125,
  situations: ['holder-lost'],
  neededBy: ['rto'],
  demands: ['writes-return'],
  course: (standard) => {
    const { entrance, failoverMs = 0 } = standard.configuration;
    // Where the address follows the leader, the death of the leader's host is this drill.
    if (entrance?.address !== 'shared' || entrance.count < 2) return undefined;
    const course = { ...atHolder(KILL_HOLDER, standard), isSurvived: true };
    if (!entrance.isBesideNodes) return course;
    const { failsOver, writesWithoutNode, keepsWrites } = standard.promises;
    const forecast = { outageMs: failoverMs, canLoseWrites: !keepsWrites };
    // Whether writes then stay down depends on which node is beside the address.
    return {
      ...course,
      loopShare: 0,
      forecast: failsOver && writesWithoutNode ? forecast : { ...forecast, outageMs: Infinity },
    };
  },
  onCluster: (twin, cluster) => [boundByHeal(twin, cluster)],
  whyNot: whySingle,
};
