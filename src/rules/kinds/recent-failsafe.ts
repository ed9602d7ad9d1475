import { leaderOf } from '../cluster-state.js';
import { rule } from '../rule.js';

export const recentFailsafe = rule('recent-failsafe', ({ live, configuration: { patroni } }) => {
  if (!live?.cluster.members.some((member) => member !== leaderOf(live.cluster) && member.isInFailsafe))
    return undefined;
  const text =
    'failsafe mode is in force, or was until a moment ago: a switchover would cost up to ttl ' +
    `${patroni.ttlMs / 1000} s of writes, until the DCS has been back for that long`;
  return {
    title: 'A switchover is slow just after failsafe mode',
    severity: 'outage',
    text,
    whyNoFix: 'It clears by itself.',
  };
});
