import { HANG_MS } from '../../verdict/measure/drill/hang.js';
import type { DrillKind } from './define-drill.js';
import { LOAD } from '../../deployment/input/bounds.js';
import { FAILOVER, failover, hasReplica, HEAL, seconds } from './parts.js';
import { beyondObjectiveMs } from '../../rules/question/durations.js';
import { placeWithDcsLeader } from '../../rules/question/worst-placement.js';

export const silentCut: DrillKind = {
  ...FAILOVER,
  name: 'silent-cut',
  title: 'The leader silently loses its network',
  failure: "a silent cut of the leader's network",
  hits: "the leader's network",
  harshness: 140,
  situations: ['leader-gone', 'leader-silent', 'leader-cut', 'host-lost'],
  neededBy: ['rto', 'one-primary'],
  course: (standard) => {
    if (!hasReplica(standard)) return undefined;
    const { ttlMs, loopWaitMs } = standard.configuration.patroni;
    // The failover has taken at least ttl − loop_wait.
    const wait = seconds(Math.max(HANG_MS + 5000, beyondObjectiveMs(standard.objectives) - ttlMs + loopWaitMs));
    return {
      ...failover(standard, [{ fault: 'partition', target: 'leader', hold: 'until-failover' }, { wait }, HEAL]),
      // Sessions that a virtual IP leaves behind are excused, which would hide a proxy that lets them hang.
      placement: placeWithDcsLeader('leader', 'other-host', standard),
      // Most drivers wait for an answer without a limit.
      load: { ...LOAD, statementTimeout: '10min' },
    };
  },
};
