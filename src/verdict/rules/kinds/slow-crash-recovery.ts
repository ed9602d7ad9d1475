import { formatBound } from '../../../core/units.js';
import { setDynamic } from '../edit.js';
import { rule } from '../rule.js';

export const slowCrashRecovery = rule('slow-crash-recovery', ({ configuration, promises, objectives }) => {
  const { patroni } = configuration;
  if (patroni.primaryStartTimeoutMs === 0) return undefined;
  const loss = promises.keepsWrites ? '' : ' That can lose acknowledged writes, which waiting does not.';
  return {
    severity: 'outage',
    text:
      `Patroni waits up to ${formatBound(patroni.primaryStartTimeoutMs)} (primary_start_timeout) for the crash ` +
      'recovery of the leader, which grows with the WAL since its last checkpoint',
    isGuess: patroni.primaryStartTimeoutMs <= (objectives.rtoMs ?? Infinity),
    symptoms: [{ harm: 'outage', when: ['postgres-dies'] }],
    fix: {
      edits: [setDynamic('primary_start_timeout', 0)],
      preconditions: [
        'A replica that may lead streams without lag.',
        'Before Patroni 3.0, you write master_start_timeout.',
      ],
      cost: `Every crash of PostgreSQL becomes a failover.${loss}`,
    },
  };
});
