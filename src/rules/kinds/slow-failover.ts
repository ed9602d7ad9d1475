import { after } from '../../cluster/components/haproxy/config-file.js';
import type { ProxyPort } from '../../deployment/programs/haproxy/proxy-ports.js';
import { timeOf } from '../../cluster/components/haproxy/file-settings.js';
import { fallingMs, unansweredCheckMs } from '../../cluster/components/haproxy/model.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { HAPROXY_TIME, haproxyTimeMs } from '../../cluster/components/settings-table.js';
import { byHand, setDynamic, setProxy, type Edit } from '../../cluster/source/edit.js';
import { locateParameter } from '../../deployment/programs/pgbouncer/follow.js';
import { caveat, requirement, type Fix } from '../../deployment/fix.js';
import type { EtcdMember } from '../../cluster/topology/programs/etcd/member.js';
import { formatBound } from '../../core/units.js';
import { ENOUGH_RETRY_TIMEOUT_S, RETRIES_IN_TTL, type Configuration } from '../../verdict/hazards/promises.js';
import { rule, type Found, type Situation, type Subject } from '../rule.js';
import { LEAST_LOOP_S, setTimers, timersOf, withMargin } from '../timers.js';
import { FAILSAFE_PRECONDITION } from './no-failsafe.js';
import { missesLeaders } from './way.js';

/** Patroni runs no shorter ttl, and replicas wait 2 s for the dead leader's answer (docs/reference/findings.md#election-delay). */
const LEAST_TTL_S = 20;
const ELECTION_S = 2;
const LEAST_FAILOVER_MS = (LEAST_TTL_S + ELECTION_S) * 1000;

/** The pause of HAProxy's checks after a fix. */
const QUICK_CHECK_MS = 1000;
/** So many checks that each take a second, a second apart, end well within the shortest ttl. */
const MOST_FALL = 5;
const QUICKER_CHECKS = 'HAProxy asks Patroni more often, and drops a slow node sooner.';

/** After a crash of PostgreSQL, Patroni gives the key up, and goes on answering the proxy's checks. */
const GIVES_KEY_UP: readonly Situation[] = ['postgres-dies'];

type Checks = Pick<
  NonNullable<Configuration['proxy']>,
  `${'inter' | 'downinter' | 'fastinter' | 'timeoutCheck' | 'timeoutConnect'}Ms` | 'rwRise' | 'fall'
>;

/** Until HAProxy takes in a new leader whose check has just failed, with its pauses cut to `mostMs`. */
function risingMs({ proxy }: { proxy?: Checks | undefined }, mostMs = Infinity): number {
  if (!proxy) return 0;
  return Math.min(proxy.downinterMs, mostMs) + Math.max(0, proxy.rwRise - 1) * Math.min(proxy.fastinterMs, mostMs);
}

/** The time of keepalived that adds to a failover, or outlasts it. */
function movingMs({ address, patroni }: Configuration): number {
  const { followMs = 0, leaveMs = 0 } = address ?? {};
  return leaveMs > patroni.ttlMs + followMs ? leaveMs : followMs;
}

function isSlowToMove(configuration: Configuration): boolean {
  return movingMs(configuration) > configuration.patroni.ttlMs / 2;
}

const MOVE_SOONER: Fix = {
  edits: [
    byHand(
      'give keepalived on all hosts `advert_int 1`, checks with `interval 1`, `rise 2` and `fall 2`, and no `preempt_delay`; reload them together',
    ),
  ],
  preconditions: [requirement('Its checks answer within a second, and you can reload all hosts within a few seconds.')],
  cost: 'A short stall of a host moves the virtual IP. While `advert_int` differs among the hosts, two of them have it.',
};

/** Whether PgBouncer's pause is a large part of the outage, or explains the miss. Less than one HA loop is not worth a fix. */
function isSlowToRetry({ poolerRetryMs = 0, estimateMs = 0, patroni }: Configuration, rtoMs: number): boolean {
  const gainMs = poolerRetryMs - QUICK_CHECK_MS;
  return gainMs > patroni.loopWaitMs && (poolerRetryMs >= patroni.ttlMs / 2 || gainMs >= estimateMs - rtoMs);
}

const RETRY_SOONER: Fix = {
  edits: [byHand('set `server_login_retry = 1` under [pgbouncer], and reload PgBouncer')],
  preconditions: [caveat('PostgreSQL can take one more connection attempt a second for each pool.')],
  cost: 'PgBouncer connects more often to a server that is down, or that refuses its login.',
};

function chooseFix(subject: Subject, rtoMs: number): Fix | undefined {
  if (isSlowToMove(subject.configuration)) return MOVE_SOONER;
  return isSlowToRetry(subject.configuration, rtoMs) ? RETRY_SOONER : quicker(subject, rtoMs);
}

export const slowFailover = rule('slow-failover', (subject) => [ofDrills(subject) ?? [], ofOtherPorts(subject)].flat());

/** The settings to blame for the death of the leader, in words and as a place. */
function blame(
  { configuration, files }: Subject,
  fix?: Fix,
): Pick<Found, 'cause' | 'otherCauses'> & { settings: string } {
  const { patroni, proxy, address, leaseMs = 0, leaderDropMs = 0 } = configuration;
  const rising = risingMs(configuration);
  const pooler = files?.way.poolers[0] || files?.deployment.pgbouncer.isOfTopology ? " and PgBouncer's timers" : '';
  const ttl = `ttl ${formatBound(patroni.ttlMs)}`;
  if (fix === RETRY_SOONER) {
    const [cause, ...otherCauses] = files ? locateParameter(files, 'server_login_retry') : [];
    const pause = `${formatBound(configuration.poolerRetryMs ?? 0)} for PgBouncer to try again (server_login_retry)`;
    return { settings: `${ttl} and ${pause}`, cause, otherCauses };
  }
  if (proxy && leaderDropMs > Math.max(patroni.ttlMs, leaseMs) + ELECTION_S * 1000 + rising) {
    const checks = `inter ${formatBound(proxy.interMs)}, fall ${proxy.fall}`;
    return {
      settings: `${formatBound(leaderDropMs)} for HAProxy's checks to drop a silent server (${checks})${pooler}`,
      cause: { of: 'proxy', port: 'write', option: proxy.interMs > QUICK_CHECK_MS ? 'inter' : 'fall' },
    };
  }
  const moving = `${formatBound(movingMs(configuration))} for keepalived to move the virtual IP`;
  if (isSlowToMove(configuration))
    return { settings: `${ttl} and ${moving}${pooler}`, cause: address?.cause, otherCauses: address?.otherCauses };
  if (address?.followMs) return { settings: `${ttl} and ${moving}${pooler}`, cause: { of: 'dynamic', path: ['ttl'] } };
  const raised = `, which the DCS raises to ${formatBound(leaseMs)} because of its election timeout`;
  if (leaseMs > patroni.ttlMs) return { settings: `${ttl}${raised}${pooler}`, ...blameElection(files) };
  // The cause names the setting that the fix changes.
  if (fix?.edits.some(({ value }) => value === configuration.quickerElection)) {
    const elections = `elections of up to ${formatBound(configuration.dcsElectionMs ?? 0)} in the DCS`;
    return { settings: `${elections} on top of ${ttl}${pooler}`, ...blameElection(files) };
  }
  const isOfChecks = rising > patroni.ttlMs / 2 || fix?.edits.every(({ of }) => of === 'proxy');
  if (!proxy || !isOfChecks) return { settings: ttl + pooler, cause: { of: 'dynamic', path: ['ttl'] } };
  return {
    settings: `${ttl} and ${formatBound(rising)} for HAProxy's checks (rise ${proxy.rwRise})${pooler}`,
    cause: { of: 'proxy', port: 'write', option: 'downinter' },
  };
}

/** The lines of etcd's election timeout. The longest one comes first, since it sets the floor of etcd's leases. */
function blameElection(files: Subject['files']): Pick<Found, 'cause' | 'otherCauses'> {
  const msOf = (member: EtcdMember): number => Number(member.text('election-timeout') ?? 0);
  const [slowest, ...others] = (files?.deployment.etcd.instances ?? [])
    .map(({ config }) => config)
    .toSorted((a, b) => msOf(b) - msOf(a));
  if (!slowest?.isWhole) return {};
  const otherCauses = others
    .filter((one) => one.isWhole && msOf(one) > 0)
    .map((one) => one.placeOf('election-timeout'));
  return { cause: slowest.placeOf('election-timeout'), otherCauses };
}

/** Says in which failures the timers rule the RTO out, until a run has measured their worst case. */
function weighTimers(
  { estimateMs = 0, standbyLostMs = 0, assumed, address }: Configuration,
  rtoMs: number,
): Pick<Found, 'rulesOut' | 'rulesOutIn' | 'rulesOutUnless' | 'isEstimate'> {
  const rulesOutIn: Situation[] = [];
  if (estimateMs - (assumed?.ms ?? 0) > rtoMs) rulesOutIn.push('leader-gone');
  if (standbyLostMs - (assumed?.ms ?? 0) > rtoMs) rulesOutIn.push('standby-silent');
  // keepalived's `fall` delays only a holder whose host lives on.
  if (address && address.leaveMs > rtoMs) rulesOutIn.push(address.followMs > 0 ? 'handover' : 'proxy-lost');
  if (rulesOutIn.length === 0) return {};
  return { rulesOut: 'rto', rulesOutIn, rulesOutUnless: GIVES_KEY_UP, isEstimate: true };
}

function ofDrills(subject: Subject): Found | undefined {
  const { configuration, promises } = subject;
  const { rtoMs } = subject.objectives;
  const { failoverMs, dcsLeaderMs = 0, leaderDropMs = 0, standbyLostMs = 0, patroni, assumed } = configuration;
  if (rtoMs === undefined || failoverMs === undefined) return undefined;
  const { estimateMs = failoverMs } = configuration;
  const leaveMs = configuration.address?.leaveMs ?? 0;
  const worstMs = Math.max(estimateMs, standbyLostMs, leaveMs);
  const isUnreachable = rtoMs < LEAST_FAILOVER_MS;
  const fix = chooseFix(subject, rtoMs);
  const { settings, ...causes } = blame(subject, fix);
  const clauses = [
    `with ${settings}, the death of the leader costs an estimated ${Math.ceil(estimateMs / 1000)} s of writes at worst`,
    dcsLeaderMs > 0 && `, ${formatBound(dcsLeaderMs)} of them if its host also has the leader of the DCS`,
    standbyLostMs > Math.max(estimateMs, rtoMs) &&
      `; commits can wait ${Math.ceil(standbyLostMs / 1000)} s for a silent synchronous standby, until its key has expired and loop_wait ${formatBound(patroni.loopWaitMs)} is over`,
    leaveMs > Math.max(estimateMs, rtoMs) &&
      `; a host that lives on can keep the virtual IP for ${Math.ceil(leaveMs / 1000)} s after its check has begun to fail`,
    assumed && `; this assumes that ${assumed.text}`,
    isUnreachable && `; no setting keeps it below ${formatBound(LEAST_FAILOVER_MS)}`,
  ];
  // Timers that are too long anyway also count for a failover that a busy machine has made a little longer.
  const spreadMs = worstMs > rtoMs ? promises.spreadMs : 0;
  const upToMs = failoverMs + spreadMs;
  return {
    title: 'The timers make a failover slow',
    severity: 'outage',
    text: clauses.filter(Boolean).join(''),
    // A pooler with a fixed node follows no failover at all, which has its own rule.
    isGuess: worstMs <= rtoMs || (subject.files !== undefined && missesLeaders(subject.files)),
    textOfRun: `the timers are too long for your limit: ${settings}${isUnreachable ? `. No timers keep a dead leader's outage below ${formatBound(LEAST_FAILOVER_MS)}` : ''}`,
    ...causes,
    symptoms: [
      { harm: 'outage', when: ['leader-gone'], unless: GIVES_KEY_UP, lastsUntilHeal: false, upToMs },
      {
        harm: 'outage',
        when: ['proxy-lost', 'holder-lost'],
        lastsUntilHeal: false,
        upToMs: configuration.address ? upToMs : 0,
      },
      // A frozen leader's election can take two more loops.
      { harm: 'outage', when: ['patroni-hangs'], lastsUntilHeal: false, upToMs: upToMs + 2 * promises.spreadMs },
      // A leader that hands over does not wait for its key to expire.
      {
        harm: 'outage',
        when: ['handover', 'each-node-leads'],
        lastsUntilHeal: false,
        upToMs: Math.max(upToMs - patroni.ttlMs, leaveMs + spreadMs),
      },
      {
        harm: 'outage',
        when: ['standby-gone'],
        lastsUntilHeal: false,
        upToMs: standbyLostMs && standbyLostMs + spreadMs,
      },
    ],
    ...weighTimers(configuration, rtoMs),
    reads: configuration.proxy && Math.max(risingMs(configuration), leaderDropMs) > rtoMs ? ['haproxy'] : undefined,
    outageMs: worstMs,
    isUnreachable,
    ...(fix
      ? { fix }
      : {
          whyNoFix: `${configuration.proxy ? 'ttl and the health checks are' : 'ttl is'} as short as is safe. Choose a longer RTO.`,
        }),
  };
}

/** A further port for writes whose own checks make it miss the RTO. No drill uses it, so it rules out nothing. */
function ofOtherPorts({ configuration, objectives: { rtoMs = Infinity }, files }: Subject): Found[] {
  const electedMs =
    Math.min(configuration.electedMs ?? 0, configuration.estimateMs ?? Infinity) - risingMs(configuration);
  return (files?.otherPorts ?? []).flatMap((port) => {
    const { use, side, label, servers } = port;
    const proxy = checksOf(port);
    const [rising, dropMs] = [risingMs({ proxy }), fallingMs(proxy, unansweredCheckMs(proxy)).maxMs];
    const isSlowToAdmit = rising > risingMs(configuration) && electedMs <= rtoMs && electedMs + rising > rtoMs;
    const isSlowToDrop = dropMs > Math.max(rtoMs, electedMs + rising, configuration.leaderDropMs ?? 0);
    const slow = (['downinter', 'fastinter'] as const).filter((name) => proxy[`${name}Ms`] > QUICK_CHECK_MS);
    const edits = [...(isSlowToDrop ? dropSooner(proxy) : []), ...slow.map((name) => setProxy(use, name, '1s'))];
    if (use !== 'write' || !(isSlowToAdmit || isSlowToDrop) || edits.length === 0) return [];
    const [takes, outageMs] = isSlowToDrop
      ? [`${formatBound(dropMs)} to drop a silent server`, dropMs]
      : [`${formatBound(rising)} to admit a new leader`, electedMs + rising];
    return {
      of: label,
      cause: servers[0]?.setting,
      title: "HAProxy's checks make a failover slow",
      severity: 'outage',
      canMissRto: true,
      text: `the checks of HAProxy's ${label} take ${takes}: the death of the leader costs an estimated ${Math.ceil(outageMs / 1000)} s of writes there`,
      fix: {
        edits: edits.map((edit) => ({ ...edit, side })),
        preconditions: [caveat("Patroni's REST API answers within a second.")],
        cost: QUICKER_CHECKS,
      },
    };
  });
}

/** The timers of a port's checks, with HAProxy's defaults. */
function checksOf({ servers, valuesOf }: ProxyPort): Checks {
  const option = (name: string): string | undefined => after(servers[0]?.options ?? [], name);
  const msOf = (text: string | undefined, unsetMs: number): number => {
    const time = timeOf(text) ?? '';
    return HAPROXY_TIME.test(time) ? haproxyTimeMs(time) : unsetMs;
  };
  const interMs = msOf(option('inter'), 2000);
  return {
    interMs,
    fastinterMs: msOf(option('fastinter'), interMs),
    downinterMs: msOf(option('downinter'), interMs),
    rwRise: Number(option('rise') ?? 2),
    fall: Number(option('fall') ?? 3),
    timeoutCheckMs: msOf(valuesOf('timeout check')[0], interMs),
    timeoutConnectMs: msOf(valuesOf('timeout connect')[0], interMs),
  };
}

function electSooner(remedy: string): Fix {
  return {
    edits: [byHand(remedy)],
    preconditions: [
      requirement('The members of the DCS answer each other, and flush to their disks, within a few milliseconds.'),
    ],
    cost: 'A slow disk or network makes the DCS elect more often. Until then, a shorter ttl leaves no time for an election.',
  };
}

/** Makes HAProxy drop a silent leader before any ttl is over. */
function dropSooner(proxy: Checks): Edit[] {
  return [
    ...(proxy.interMs > QUICK_CHECK_MS ? [setProxy('write', 'inter', '1s')] : []),
    ...(proxy.fall > MOST_FALL ? [setProxy('write', 'fall', String(MOST_FALL))] : []),
  ];
}

/**
 * Shortens the failover by more than one HA loop, or the gain could not be told from chance. Patroni's timers stay where
 * HAProxy's checks give enough, and retry_timeout never falls below an election in the DCS.
 */
function quicker(subject: Subject, rtoMs: number): Fix | undefined {
  const { configuration } = subject;
  const { patroni, proxy, version, dcsElectionMs = 0, quickerElection, standbyLostMs = 0 } = configuration;
  const old = timersOf(patroni);
  const { electedMs = 0, leaderDropMs = 0 } = configuration;
  const isSlowToDrop = leaderDropMs + ELECTION_S * 1000 > Math.max(rtoMs, LEAST_FAILOVER_MS);
  const ofDrop = proxy && isSlowToDrop ? dropSooner(proxy) : [];
  const excessMs = Math.max(electedMs, standbyLostMs) - rtoMs;
  // The shortest ttl needs a retry_timeout that only failsafe mode makes safe.
  const hasFailsafe = isSince(version, '3.0');
  const leastRetry = Math.max(hasFailsafe ? 0 : ENOUGH_RETRY_TIMEOUT_S, Math.ceil(dcsElectionMs / 1000));
  const least = Math.max(LEAST_TTL_S, LEAST_LOOP_S + RETRIES_IN_TTL * leastRetry);
  const wantedS = Math.max(Math.ceil(excessMs / 1000), 2 * old.loop_wait);
  const isOfStandby = electedMs <= rtoMs && standbyLostMs > rtoMs;
  const gainMs = risingMs(configuration) - risingMs(configuration, QUICK_CHECK_MS);
  const isProxyEnough =
    standbyLostMs <= rtoMs && (gainMs >= wantedS * 1000 || (ofDrop.length > 0 && gainMs >= excessMs));
  const ttl = isProxyEnough ? old.ttl : Math.max(least, old.ttl - wantedS);
  if (ttl >= old.ttl && !isProxyEnough && !isOfStandby && hasFailsafe && least > LEAST_TTL_S && quickerElection)
    return electSooner(quickerElection);
  const newRetry =
    ttl < old.ttl ? Math.min(old.retry_timeout, Math.floor((ttl - LEAST_LOOP_S) / RETRIES_IN_TTL)) : old.retry_timeout;
  const timers = ttl < old.ttl ? withMargin({ ...old, ttl, retry_timeout: newRetry }) : old;
  // A silent standby costs ttl and a whole loop.
  const loopS = Math.max(
    LEAST_LOOP_S,
    Math.floor((rtoMs - standbyLostMs) / 1000) + old.ttl - timers.ttl + old.loop_wait,
  );
  const isLoopSlow = standbyLostMs > 0 && loopS < timers.loop_wait;
  const ofPatroni =
    ttl < old.ttl || isLoopSlow ? setTimers(subject, { ...timers, ...(isLoopSlow && { loop_wait: loopS }) }) : [];
  const needsFailsafe = ttl < old.ttl && newRetry < ENOUGH_RETRY_TIMEOUT_S && hasFailsafe && !patroni.failsafeMode;
  const ofProxy: Edit[] = [
    ...ofDrop,
    ...(proxy && proxy.downinterMs > QUICK_CHECK_MS ? [setProxy('write', 'downinter', '1s')] : []),
    ...(proxy && proxy.fastinterMs > QUICK_CHECK_MS ? [setProxy('write', 'fastinter', '1s')] : []),
  ];
  const costs = [
    ttl < old.ttl && `A leader that cannot reach the DCS for ${newRetry} s may demote itself.`,
    isLoopSlow && 'Each Patroni asks the DCS more often.',
    ofProxy.length > 0 && QUICKER_CHECKS,
  ];
  const edits = [...ofPatroni, ...(needsFailsafe ? [setDynamic('failsafe_mode', true)] : []), ...ofProxy];
  return edits.length === 0
    ? undefined
    : {
        edits,
        preconditions: [
          requirement(
            `Patroni's logs show no request to the DCS that took ${newRetry} s, and its REST API answers within a second.`,
            newRetry === old.retry_timeout || patroni.failsafeMode || needsFailsafe,
          ),
          ...(needsFailsafe ? [FAILSAFE_PRECONDITION] : []),
        ],
        isTrade: true,
        cost: costs.filter(Boolean).join(' '),
      };
}
