import { formatBound } from '../../core/units.js';
import { setDynamic } from '../../cluster/source/edit.js';
import { caveat, requirement } from '../../deployment/fix.js';
import { rule } from '../rule.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const FAIL_OVER = getProcedure('fail-over-on-crash');

/** patroni/patroni#3121: with a timeout of 0, `recover` in ha.py skips the plain start of a crashed primary. */
const WITHOUT_SUCCESSOR =
  'If no replica may take over just then, as when all lag too far, no failover happens: the leader recovers in ' +
  'single-user mode before it starts, which takes longer than with a timeout above 0.';

export const slowCrashRecovery = rule('slow-crash-recovery', ({ configuration, promises, objectives }) => {
  const { patroni } = configuration;
  if (patroni.primaryStartTimeoutMs === 0) return undefined;
  // The worst case by Patroni's manual, under primary_start_timeout.
  const worstMs = patroni.primaryStartTimeoutMs + 2 * patroni.loopWaitMs;
  const loss = promises.keepsWrites ? '' : ' In your cluster it can lose acknowledged writes, which waiting does not.';
  return {
    title: 'A long crash recovery delays the failover',
    severity: 'outage',
    text:
      `Patroni waits up to ${formatBound(patroni.primaryStartTimeoutMs)} (primary_start_timeout) for the crash ` +
      'recovery of the leader, which grows with the WAL since its last checkpoint',
    isGuess: worstMs <= (objectives.rtoMs ?? Infinity),
    canMissRto: true,
    // A twin has little WAL to replay.
    symptoms: [{ harm: 'outage', when: ['postgres-dies'], isExpected: false }],
    fix: {
      edits: [setDynamic('primary_start_timeout', 0)],
      preconditions: [
        requirement(FAIL_OVER.needs),
        caveat('Before Patroni 3.0, you write master_start_timeout.'),
        ...(promises.keepsWrites
          ? []
          : [requirement('You would rather lose the last writes than wait for a crash recovery.')]),
      ],
      isTrade: true,
      cost: `${FAIL_OVER.costs}${loss} ${WITHOUT_SUCCESSOR}`,
    },
  };
});
