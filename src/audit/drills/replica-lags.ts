import { LAG_LIMIT_MB } from '../../rules/kinds/no-lag-limit.js';
import type { DrillKind, Steps } from './define-drill.js';
import { HEAL, seconds } from './parts.js';

const MIB = 1024 ** 2;
/** The drill writes no more WAL than this to reach a limit of lag. */
const MOST_LAG_MB = 256;
const SURGE_MB_PER_S = 4;

export const replicaLags: DrillKind = {
  name: 'replica-lags',
  title: 'A replica falls behind',
  failure: 'a lagging replica',
  hits: "a replica's replay",
  harshness: 50,
  situations: ['replica-behind'],
  neededBy: [],
  demands: ['writes-return', 'readers-leave'],
  course: ({ configuration: { nodes, patroni, proxy }, promises: { readLagBytes } }) => {
    if (!proxy || readLagBytes === undefined || nodes.length < 2) return undefined;
    const limitMb = Number.isFinite(readLagBytes) ? Math.max(LAG_LIMIT_MB, readLagBytes / MIB) : LAG_LIMIT_MB;
    if (limitMb > MOST_LAG_MB) return undefined;
    // It lasts for three times the limit, since a busy machine answers only half of the queries.
    const surge = { sessions: 1, queriesPerSecond: SURGE_MB_PER_S, wal: '1MB' };
    // A replica learns the leader's position from the DCS: that takes a loop of each, and then the proxy's checks.
    const noticeMs = 2 * patroni.loopWaitMs + proxy.fall * Math.max(proxy.interMs, proxy.fastinterMs);
    const steps: Steps = [
      { fault: 'replay-pause', target: 'read-replica' },
      { id: 'wal', surge, hold: seconds((3000 * limitMb) / SURGE_MB_PER_S) },
      { heal: 'wal' },
      { wait: seconds(noticeMs + 5000) },
      HEAL,
    ];
    return { steps, isSurvived: true };
  },
  // A burst of WAL is a load of its own, which only containers of this machine get.
  onCluster: (twin, { isLocal }) => (isLocal ? [twin] : 'twin-only'),
};
