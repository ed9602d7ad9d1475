import type { DrillKind } from './define-drill.js';
import { FAILOVER, failover, HEAL, KILL_LEADER } from './parts.js';
import { placeWithDcsLeader } from '../../rules/question/worst-placement.js';

export const hostDies: DrillKind = {
  ...FAILOVER,
  name: 'host-dies',
  title: "The leader's host dies",
  failure: "the death of the leader's host",
  hits: "the leader's host",
  harshness: 120,
  situations: ['leader-gone', 'host-lost'],
  neededBy: ['rto'],
  isBasic: true,
  course: (standard) => ({
    ...failover(standard, [KILL_LEADER, HEAL]),
    // The death of the virtual IP's host is a drill of its own.
    placement: placeWithDcsLeader('leader', 'other-host', standard),
  }),
};
