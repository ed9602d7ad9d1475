import { formatBound } from '../../core/units.js';
import { failOverOnCrash } from '../../verdict/model/timer-changes.js';
import { rule } from '../rule.js';

/** A run gets this fix only for a recovery that it has measured. */
export const slowCrashRecovery = rule('slow-crash-recovery', ({ configuration, promises, objectives }) => {
  const { patroni } = configuration;
  if (patroni.primaryStartTimeoutMs === 0) return undefined;
  // The worst case by Patroni's manual, under primary_start_timeout.
  const worstMs = patroni.primaryStartTimeoutMs + 2 * patroni.loopWaitMs;
  const { edits, preconditions, costs } = failOverOnCrash(promises.keepsWrites);
  return {
    title: 'A long crash recovery delays the failover',
    severity: 'outage',
    text:
      `Patroni waits up to ${formatBound(patroni.primaryStartTimeoutMs)} (primary_start_timeout) for the crash ` +
      'recovery of the leader, which grows with the WAL since its last checkpoint',
    isGuess: worstMs <= (objectives.rtoMs ?? Infinity),
    canMissRto: true,
    // A twin has little WAL to replay.
    symptoms: [{ harm: 'outage', when: ['postgres-dies'], isExpected: false, isOfRecovery: true }],
    fix: { edits, preconditions, isTrade: true, cost: costs.join(' ') },
  };
});
