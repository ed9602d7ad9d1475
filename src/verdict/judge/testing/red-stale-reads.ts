import { AT, leaderKill, scenario } from './cases.js';
import type { RedCase } from './red-cases.js';
import { replicaStop, stuckReplica } from './stuck-replica.js';

const ofStuckReplica = (staleReads: string | number): Pick<RedCase, 'scenario' | 'history'> => ({
  scenario: replicaStop({ staleReads }),
  history: () => stuckReplica(),
});

export const STALE_READS: RedCase[] = [
  {
    what: 'stale reads, and none was allowed',
    ...ofStuckReplica('none'),
    verdict: 'fail',
    reason: /^The load got 190 stale reads, up to 24\.9 s behind on patroni3\.$/,
  },
  { what: 'more than the scenario allows', ...ofStuckReplica('< 190'), verdict: 'fail' },
  { what: 'as many as the scenario allows', ...ofStuckReplica(190), verdict: 'pass' },
  {
    what: 'further behind than the scenario allows',
    ...ofStuckReplica('< 5s'),
    verdict: 'fail',
    reason: /but the scenario expects less than 5\.00 s\.$/,
  },
  { what: 'as far behind as the hazard expects', ...ofStuckReplica('> 20s'), verdict: 'pass' },
  {
    what: 'reads during an outage that miss only the last writes of the dead leader',
    scenario: scenario({}, { staleReads: 0 }),
    history: () => leaderKill({ lost: 3 }).reads({ from: AT.killed, to: AT.firstAck, newestSentMs: AT.killed - 40 }),
    verdict: 'pass',
  },
  {
    what: 'a replica that was behind for seconds before its leader died',
    scenario: scenario({}, { staleReads: 0 }),
    history: () => leaderKill({ lost: 400 }).reads({ from: 6_000, to: AT.firstAck, newestSentMs: 5_990 }),
    verdict: 'fail',
    reason: /up to 3\.99 s behind/,
  },
  {
    what: 'no read attempted',
    scenario: scenario({}, { staleReads: 0 }),
    history: () => leaderKill().without(({ kind }) => kind === 'read'),
    verdict: 'inconclusive',
  },
];
