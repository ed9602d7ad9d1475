import type { DrillKind } from './define-drill.js';
import { failover, hasReplica, HEAL, seconds } from './parts.js';

/** The unit decides whether a failover follows. The heal starts Patroni, as an administrator would. */
export const patroniKilled: DrillKind = {
  name: 'patroni-killed',
  title: 'Patroni is killed on the leader',
  failure: 'a killed Patroni',
  hits: "the leader's Patroni",
  harshness: 110,
  situations: ['patroni-dies'],
  neededBy: ['rto', 'rpo', 'one-primary'],
  demands: ['writes-return'],
  course: (standard) => {
    const { knowsUnits, patroni, failoverMs = Infinity } = standard.configuration;
    if (!hasReplica(standard) || !knowsUnits) return undefined;
    const hold = seconds(patroni.ttlMs + 2 * patroni.loopWaitMs + 10_000);
    return {
      ...failover(standard, [{ fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold }, HEAL]),
      // The unit may leave Patroni down until its key has expired.
      forecast: { outageMs: failoverMs, canLoseWrites: !standard.promises.keepsWrites },
    };
  },
};
