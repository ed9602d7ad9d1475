import { after } from '../../../cluster/components/haproxy/config-file.js';
import { timeOf } from '../../../cluster/components/haproxy/file-settings.js';
import { HAPROXY_TIME, haproxyTimeMs } from '../../../cluster/components/settings-table.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { formatBound } from '../../../core/units.js';
import { ENOUGH_RETRY_TIMEOUT_S, type Configuration } from '../promises.js';
import { byHand, setDynamic, setProxy, type Edit } from '../edit.js';
import { rule, type Fix, type Found, type Subject } from '../rule.js';
import { LEAST_LOOP_S, RETRIES_IN_TTL, setTimers, timersOf, withMargin } from '../timers.js';
import { FAILSAFE_PRECONDITION } from './no-failsafe.js';

/** Patroni runs no shorter ttl, and replicas wait 2 s for the dead leader's answer (docs/findings.md#election-delay). */
const LEAST_TTL_S = 20;
const ELECTION_S = 2;
const LEAST_FAILOVER_MS = (LEAST_TTL_S + ELECTION_S) * 1000;

/** etcd elects after one or two of its timeouts, and adds one more to each lease. No drill forces its leader's death. */
const LEAST_OF_DCS = 2 / 3;
/** The pause of HAProxy's checks after a fix. */
const QUICK_CHECK_MS = 1000;
const QUICKER_CHECKS = 'HAProxy asks Patroni more often, and drops a slow node sooner.';

type Checks = Pick<NonNullable<Configuration['proxy']>, 'downinterMs' | 'fastinterMs' | 'rwRise'>;

/** Until HAProxy takes in a new leader whose check has just failed, with its pauses cut to `mostMs`. */
function risingMs({ proxy }: { proxy?: Checks | undefined }, mostMs = Infinity): number {
  if (!proxy) return 0;
  return Math.min(proxy.downinterMs, mostMs) + Math.max(0, proxy.rwRise - 1) * Math.min(proxy.fastinterMs, mostMs);
}

export const slowFailover = rule('slow-failover', (subject) => [ofDrills(subject) ?? [], ofOtherPorts(subject)].flat());

function ofDrills(subject: Subject): Found | undefined {
  const { configuration, promises } = subject;
  const { rtoMs } = subject.objectives;
  const { failoverMs, dcsLeaderMs = 0, patroni, proxy } = configuration;
  if (rtoMs === undefined || failoverMs === undefined) return undefined;
  const isUnreachable = rtoMs < LEAST_FAILOVER_MS;
  const pooler = subject.files?.stack.routes?.[0]?.includes('pgbouncer') ? " and PgBouncer's timers" : '';
  const floor = isUnreachable ? `; no setting keeps it below ${formatBound(LEAST_FAILOVER_MS)}` : '';
  const rising = risingMs(configuration);
  const isOfProxy = proxy !== undefined && rising > patroni.ttlMs / 2;
  const checks = isOfProxy ? ` and ${formatBound(rising)} for HAProxy's checks (rise ${proxy.rwRise})` : '';
  const ofDcs =
    dcsLeaderMs > 0 ? `, ${formatBound(dcsLeaderMs)} of them if its host also has the leader of the DCS` : '';
  // Timers that are too long anyway also count for a failover that a busy machine has made a little longer.
  const upToMs = failoverMs + (failoverMs > rtoMs ? promises.spreadMs : 0);
  const fix = quicker(subject, failoverMs - rtoMs);
  return {
    severity: 'outage',
    text: `with ttl ${formatBound(patroni.ttlMs)}${checks}${pooler}, the death of the leader can cost ${Math.ceil(failoverMs / 1000)} s of writes${ofDcs}${floor}`,
    // A pooler with a fixed node follows no failover at all, which has its own rule.
    isGuess: failoverMs <= rtoMs || subject.files?.layout.poolerHosts !== undefined,
    cause: isOfProxy ? { of: 'proxy', port: 'write', option: 'downinter' } : { of: 'dynamic', path: ['ttl'] },
    symptoms: [
      { harm: 'outage', when: ['leader-gone'], lastsUntilHeal: false, upToMs },
      // A frozen leader's election can take two more loops.
      { harm: 'outage', when: ['patroni-hangs'], lastsUntilHeal: false, upToMs: upToMs + 2 * promises.spreadMs },
      // A leader that hands over does not wait for its key to expire.
      { harm: 'outage', when: ['handover', 'each-node-leads'], lastsUntilHeal: false, upToMs: upToMs - patroni.ttlMs },
    ],
    // The leader dies just after it has renewed its key, and its successor just misses a check.
    rulesOut: patroni.ttlMs + ELECTION_S * 1000 + rising + LEAST_OF_DCS * dcsLeaderMs > rtoMs ? 'rto' : undefined,
    outageMs: failoverMs,
    isUnreachable,
    ...(fix ? { fix } : { whyNoFix: 'ttl and the health checks are as short as is safe. Choose a longer RTO.' }),
  };
}

/** A further port for writes whose own checks make it miss the RTO. No drill uses it, so it rules out nothing. */
function ofOtherPorts({ configuration, objectives: { rtoMs = Infinity }, files }: Subject): Found[] {
  const electedMs = (configuration.failoverMs ?? 0) - risingMs(configuration);
  return (files?.otherPorts ?? []).flatMap(({ use, side, label, servers }) => {
    const options = servers[0]?.options ?? [];
    const pauseMs = (name: string): number => {
      const time = timeOf(after(options, name) ?? after(options, 'inter')) ?? '';
      return haproxyTimeMs(HAPROXY_TIME.test(time) ? time : '2s');
    };
    const rwRise = Number(after(options, 'rise') ?? 2);
    const rising = risingMs({
      proxy: { downinterMs: pauseMs('downinter'), fastinterMs: pauseMs('fastinter'), rwRise },
    });
    const slow = (['downinter', 'fastinter'] as const).filter((name) => pauseMs(name) > QUICK_CHECK_MS);
    const isOwnFault = rising > risingMs(configuration) && electedMs <= rtoMs && electedMs + rising > rtoMs;
    if (use !== 'write' || !isOwnFault || slow.length === 0) return [];
    return {
      of: label,
      cause: servers[0]?.setting,
      severity: 'outage',
      text: `the checks of HAProxy's ${label} take ${formatBound(rising)} to admit a new leader: the death of the leader can cost ${Math.ceil((electedMs + rising) / 1000)} s of writes there`,
      fix: {
        edits: slow.map((option) => ({ of: 'proxy', port: use, side, option, value: '1s' })),
        preconditions: ["Patroni's REST API answers within a second."],
        cost: QUICKER_CHECKS,
      },
    };
  });
}

const QUICKER_ELECTION: Fix = {
  edits: [
    byHand("lower etcd's election timeout to 1 s and its heartbeat to 100 ms, one member at a time; then audit again"),
  ],
  preconditions: ['The members of etcd answer each other, and flush to their disks, within a few milliseconds.'],
  cost: 'A slow disk or network makes etcd elect more often. Until then, a shorter ttl leaves no time for an election.',
};

/**
 * Shortens the failover by more than one HA loop, or the gain could not be told from chance. Patroni's timers stay where
 * HAProxy's checks give enough, and retry_timeout never falls below an election in the DCS.
 */
function quicker(subject: Subject, excessMs: number): Fix | undefined {
  const { configuration } = subject;
  const { patroni, proxy, version, dcsElectionMs = 0 } = configuration;
  const old = timersOf(patroni);
  // The shortest ttl needs a retry_timeout that only failsafe mode makes safe.
  const hasFailsafe = isSince(version, '3.0');
  const leastRetry = Math.max(hasFailsafe ? 0 : ENOUGH_RETRY_TIMEOUT_S, Math.ceil(dcsElectionMs / 1000));
  const least = Math.max(LEAST_TTL_S, LEAST_LOOP_S + RETRIES_IN_TTL * leastRetry);
  const wantedS = Math.max(Math.ceil(excessMs / 1000), 2 * old.loop_wait);
  const isProxyEnough = risingMs(configuration) - risingMs(configuration, QUICK_CHECK_MS) >= wantedS * 1000;
  const ttl = isProxyEnough ? old.ttl : Math.max(least, old.ttl - wantedS);
  if (ttl >= old.ttl && !isProxyEnough && hasFailsafe && least > LEAST_TTL_S) return QUICKER_ELECTION;
  const newRetry =
    ttl < old.ttl ? Math.min(old.retry_timeout, Math.floor((ttl - LEAST_LOOP_S) / RETRIES_IN_TTL)) : old.retry_timeout;
  const ofPatroni = ttl < old.ttl ? setTimers(subject, withMargin({ ...old, ttl, retry_timeout: newRetry })) : [];
  const needsFailsafe = ttl < old.ttl && newRetry < ENOUGH_RETRY_TIMEOUT_S && hasFailsafe && !patroni.failsafeMode;
  const ofProxy: Edit[] = [
    ...(proxy && proxy.downinterMs > QUICK_CHECK_MS ? [setProxy('write', 'downinter', '1s')] : []),
    ...(proxy && proxy.fastinterMs > QUICK_CHECK_MS ? [setProxy('write', 'fastinter', '1s')] : []),
  ];
  const costs = [
    ofPatroni.length > 0 && `A leader that cannot reach the DCS for ${newRetry} s may give way.`,
    ofProxy.length > 0 && QUICKER_CHECKS,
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
