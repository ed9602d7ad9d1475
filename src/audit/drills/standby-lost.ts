import type { DrillKind } from './define-drill.js';
import { hasReplica, killedWhileDown } from './parts.js';
import { placeWithDcsLeader } from '../../rules/question/worst-placement.js';
import { survives } from '../../rules/weigh/failure.js';

export const standbyLost: DrillKind = {
  name: 'standby-lost',
  title: 'A standby is lost',
  failure: 'a lost standby',
  hits: "a standby's host",
  harshness: 40,
  situations: ['standby-gone', 'host-lost'],
  neededBy: ['rto'],
  demands: ['writes-return'],
  course: (standard) => {
    if (!hasReplica(standard)) return undefined;
    const { promises, configuration } = standard;
    return {
      steps: killedWhileDown('commit-standby', standard),
      placement: placeWithDcsLeader('commit-standby', 'other-host', standard),
      isSurvived: survives('standby-gone', standard),
      // Commits wait until Patroni has named another standby.
      forecast: { outageMs: promises.keepsWrites ? (configuration.standbyLostMs ?? Infinity) : 0 },
    };
  },
};
