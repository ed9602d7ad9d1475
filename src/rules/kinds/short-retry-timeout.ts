import { ENOUGH_RETRY_TIMEOUT_S as ENOUGH_S } from '../../verdict/hazards/promises.js';
import { caveat } from '../../deployment/fix.js';
import { rule } from '../rule.js';
import { timersOf } from '../../verdict/model/patroni-timers.js';
import { setTimers, withMargin } from '../timers.js';

export const shortRetryTimeout = rule('short-retry-timeout', (subject) => {
  const { patroni, enoughRetryTimeoutS = ENOUGH_S } = subject.configuration;
  const old = timersOf(patroni);
  if (old.retry_timeout >= ENOUGH_S) return undefined;
  const now = withMargin({ ...old, retry_timeout: enoughRetryTimeoutS });
  const longer = now.ttl > old.ttl ? ` A failover takes ${now.ttl - old.ttl} s longer.` : '';
  return {
    title: 'A short stall of the DCS can demote the leader',
    severity: 'outage',
    text: `retry_timeout is ${old.retry_timeout} s: an election in the DCS, or a few lost packets, can demote the leader`,
    isGuess: patroni.failsafeMode,
    cause: { of: 'dynamic', path: ['retry_timeout'] },
    symptoms: [{ harm: 'failover', when: ['dcs-stalls', 'network-blip', 'dcs-member-gone'] }],
    fix: {
      edits: setTimers(subject, now),
      preconditions: [caveat('Every node reaches the DCS, and you set the timers in one command.')],
      isTrade: true,
      cost: `A leader that is cut off takes writes for longer before it gives up.${longer}`,
    },
  };
});
