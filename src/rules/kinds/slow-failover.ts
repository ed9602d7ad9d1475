import { formatBound } from '../../core/units.js';
import type { Configuration } from '../../judge/promises.js';
import { setDynamic, setProxy, type Edit } from '../edit.js';
import { FAILOVER_DRILLS, type Fix, type Rule } from '../rule.js';

/** Patroni runs no shorter ttl, and replicas wait 2 s for the dead leader's answer (docs/findings.md#election-delay). */
const LEAST_TTL_S = 20;
const ELECTION_S = 2;
const LEAST_FAILOVER_MS = (LEAST_TTL_S + ELECTION_S) * 1000;

export const slowFailover: Rule = ({ configuration, objectives: { rtoMs } }) => {
  const { failoverMs, patroni } = configuration;
  if (rtoMs === undefined || failoverMs === undefined) return [];
  const isUnreachable = rtoMs < LEAST_FAILOVER_MS;
  const floor = isUnreachable ? `; no setting keeps it below ${formatBound(LEAST_FAILOVER_MS)}` : '';
  return [
    {
      about: 'slow-failover',
      text: `with ttl ${formatBound(patroni.ttlMs)}, the death of the leader can cost ${Math.ceil(failoverMs / 1000)} s of writes${floor}`,
      isGuess: failoverMs <= rtoMs,
      cause: { of: 'dynamic', path: ['ttl'] },
      symptoms: [{ harm: 'outage', drills: [...FAILOVER_DRILLS, 'switchover'], lastsUntilHeal: false }],
      rulesOut: patroni.ttlMs + ELECTION_S * 1000 > rtoMs ? 'rto' : undefined,
      isUnreachable,
      fix: quicker(configuration, failoverMs - rtoMs),
    },
  ];
};

/** Shortens ttl by more than one HA loop, or the gain could not be told from chance. */
function quicker({ patroni, proxy }: Configuration, excessMs: number): Fix | undefined {
  const [ttl, loop, retry] = [patroni.ttlMs / 1000, patroni.loopWaitMs / 1000, patroni.retryTimeoutMs / 1000];
  const newTtl = Math.min(ttl, Math.max(LEAST_TTL_S, ttl - Math.max(Math.ceil(excessMs / 1000), 2 * loop)));
  const newRetry = Math.min(retry, Math.floor((newTtl - 2) / 2));
  const timers = [
    ['ttl', ttl, newTtl],
    ['retry_timeout', retry, newRetry],
    ['loop_wait', loop, Math.min(loop, newTtl - 2 * newRetry)],
  ] as const;
  const ofPatroni = newTtl < ttl ? timers.flatMap(([key, was, now]) => (now < was ? setDynamic(key, now) : [])) : [];
  const ofProxy: Edit[] = [
    ...(proxy && proxy.downinterMs > 1000 ? [setProxy('write', 'downinter', '1s')] : []),
    ...(proxy && proxy.fastinterMs > 1000 ? [setProxy('write', 'fastinter', '1s')] : []),
  ];
  const costs = [
    ofPatroni.length > 0 && `A leader that cannot reach the DCS for ${newRetry} s may give way.`,
    ofProxy.length > 0 && 'HAProxy asks Patroni more often, and drops a slow node sooner.',
  ];
  const edits = [...ofPatroni, ...ofProxy];
  return edits.length === 0
    ? undefined
    : { edits, preconditions: ['The DCS answers promptly.'], cost: costs.filter(Boolean).join(' ') };
}
