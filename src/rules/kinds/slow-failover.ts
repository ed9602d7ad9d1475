import { isSince } from '../../components/patroni/versions.js';
import { formatBound } from '../../core/units.js';
import { ENOUGH_RETRY_TIMEOUT_S } from '../../judge/cluster/promises.js';
import { setDynamic, setProxy, type Edit } from '../edit.js';
import { FAILOVER_DRILLS, type Fix, type Rule, type Subject } from '../rule.js';
import { LEAST_LOOP_S, RETRIES_IN_TTL, setTimers, timersOf, withMargin } from '../timers.js';
import { FAILSAFE_PRECONDITION } from './no-failsafe.js';

/** Patroni runs no shorter ttl, and replicas wait 2 s for the dead leader's answer (docs/findings.md#election-delay). */
const LEAST_TTL_S = 20;
const ELECTION_S = 2;
const LEAST_FAILOVER_MS = (LEAST_TTL_S + ELECTION_S) * 1000;

export const slowFailover: Rule = (subject) => {
  const { rtoMs } = subject.objectives;
  const { failoverMs, patroni } = subject.configuration;
  if (rtoMs === undefined || failoverMs === undefined) return [];
  const isUnreachable = rtoMs < LEAST_FAILOVER_MS;
  const pooler = subject.files?.stack.routes?.[0]?.includes('pgbouncer') ? " and PgBouncer's timers" : '';
  const floor = isUnreachable ? `; no setting keeps it below ${formatBound(LEAST_FAILOVER_MS)}` : '';
  return [
    {
      about: 'slow-failover',
      text: `with ttl ${formatBound(patroni.ttlMs)}${pooler}, the death of the leader can cost ${Math.ceil(failoverMs / 1000)} s of writes${floor}`,
      // A pooler with a fixed node follows no failover at all, which has its own rule.
      isGuess: failoverMs <= rtoMs || subject.files?.layout.poolerHosts !== undefined,
      cause: { of: 'dynamic', path: ['ttl'] },
      symptoms: [{ harm: 'outage', drills: [...FAILOVER_DRILLS, 'switchover'], lastsUntilHeal: false }],
      rulesOut: patroni.ttlMs + ELECTION_S * 1000 > rtoMs ? 'rto' : undefined,
      isUnreachable,
      fix: quicker(subject, failoverMs - rtoMs),
    },
  ];
};

/** Shortens ttl by more than one HA loop, or the gain could not be told from chance. */
function quicker(subject: Subject, excessMs: number): Fix | undefined {
  const { patroni, proxy, version } = subject.configuration;
  const old = timersOf(patroni);
  // The shortest ttl needs a retry_timeout that only failsafe mode makes safe.
  const hasFailsafe = isSince(version, '3.0');
  const least = hasFailsafe ? LEAST_TTL_S : LEAST_LOOP_S + RETRIES_IN_TTL * ENOUGH_RETRY_TIMEOUT_S;
  const ttl = Math.max(least, old.ttl - Math.max(Math.ceil(excessMs / 1000), 2 * old.loop_wait));
  const newRetry = Math.min(old.retry_timeout, Math.floor((ttl - LEAST_LOOP_S) / RETRIES_IN_TTL));
  const ofPatroni = ttl < old.ttl ? setTimers(subject, withMargin({ ...old, ttl, retry_timeout: newRetry })) : [];
  const needsFailsafe = ttl < old.ttl && newRetry < ENOUGH_RETRY_TIMEOUT_S && hasFailsafe && !patroni.failsafeMode;
  const ofProxy: Edit[] = [
    ...(proxy && proxy.downinterMs > 1000 ? [setProxy('write', 'downinter', '1s')] : []),
    ...(proxy && proxy.fastinterMs > 1000 ? [setProxy('write', 'fastinter', '1s')] : []),
  ];
  const costs = [
    ofPatroni.length > 0 && `A leader that cannot reach the DCS for ${newRetry} s may give way.`,
    ofProxy.length > 0 && 'HAProxy asks Patroni more often, and drops a slow node sooner.',
  ];
  const edits = [...ofPatroni, ...(needsFailsafe ? [setDynamic('failsafe_mode', true)] : []), ...ofProxy];
  return edits.length === 0
    ? undefined
    : {
        edits,
        preconditions: [
          `Patroni's logs show no request to the DCS that took ${newRetry} s, and its REST API answers within a second.`,
          ...(needsFailsafe ? [FAILSAFE_PRECONDITION] : []),
        ],
        cost: costs.filter(Boolean).join(' '),
      };
}
