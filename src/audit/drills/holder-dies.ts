import type { DrillKind } from './define-drill.js';
import { atHolder, boundByHeal, whySingle } from './parts.js';
import { placeWithDcsLeader } from '../../rules/question/worst-placement.js';

const KILL_HOLDER = { fault: 'kill', target: 'vip-holder', wholeHost: true } as const;

/** Where the nodes' hosts have the virtual IP, the worst one to lose also has the primary and the DCS's leader. */
export const holderDies: DrillKind = {
  name: 'holder-dies',
  title: "The virtual IP's host dies",
  failure: "the death of the virtual IP's host",
  hits: "the virtual IP's host",
  harshness: 125,
  situations: ['holder-lost', 'leader-gone'],
  neededBy: ['rto'],
  demands: ['writes-return'],
  course: (standard) => {
    const { entrance, failoverMs = 0 } = standard.configuration;
    // Where the address follows the leader, the death of the leader's host is this drill.
    if (entrance?.address !== 'shared' || entrance.count < 2) return undefined;
    const placement = placeWithDcsLeader(entrance.isBesideNodes ? 'leader' : 'vip-holder', 'same-host', standard);
    const course = { ...atHolder(KILL_HOLDER, standard), placement, isSurvived: true };
    if (!entrance.isBesideNodes) return course;
    const { failsOver, writesWithoutNode, keepsWrites } = standard.promises;
    const forecast = { outageMs: failoverMs, canLoseWrites: !keepsWrites };
    // Whether writes then stay down depends on which node is beside the address.
    return {
      ...course,
      demands: [...holderDies.demands, 'old-leader-returns'],
      forecast: failsOver && writesWithoutNode ? forecast : { ...forecast, outageMs: Infinity },
    };
  },
  // Nothing is moved on a user's cluster, so that host may have no primary.
  onCluster: (twin, cluster) => [{ ...boundByHeal(twin, cluster), demands: holderDies.demands }],
  whyNot: whySingle,
};
