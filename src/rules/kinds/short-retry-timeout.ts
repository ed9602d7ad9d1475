import { ENOUGH_RETRY_TIMEOUT_S as ENOUGH_S } from '../../judge/promises.js';
import { setDynamic } from '../edit.js';
import type { Rule } from '../rule.js';

export const shortRetryTimeout: Rule = ({ configuration: { patroni } }) => {
  const { ttlMs, loopWaitMs, retryTimeoutMs, failsafeMode } = patroni;
  if (retryTimeoutMs >= ENOUGH_S * 1000) return [];
  const ttl = loopWaitMs / 1000 + 2 * ENOUGH_S;
  const isTtlShort = ttl > ttlMs / 1000;
  return [
    {
      about: 'short-retry-timeout',
      text: `retry_timeout is ${retryTimeoutMs / 1000} s: an election in the DCS, or a few lost packets, can demote the leader`,
      isGuess: failsafeMode,
      symptoms: [{ harm: 'failover', drills: ['short-dcs-stall', 'short-cut', 'dcs-member-lost'] }],
      fix: {
        edits: [setDynamic('retry_timeout', ENOUGH_S), ...(isTtlShort ? [setDynamic('ttl', ttl)] : [])],
        preconditions: ['Every node reaches the DCS.'],
        cost: isTtlShort
          ? `A failover takes ${ttl - ttlMs / 1000} s longer.`
          : 'A leader that is cut off takes writes for longer before it gives up.',
      },
    },
  ];
};
