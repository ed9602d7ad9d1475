import { after } from '../../cluster/components/haproxy/config-file.js';
import type { ProxyPort } from '../../deployment/programs/haproxy/proxy-ports.js';
import { timeOf } from '../../cluster/components/haproxy/file-settings.js';
import { fallingMs, findAdmission, unansweredCheckMs } from '../../cluster/components/haproxy/model.js';
import { HAPROXY_TIME, haproxyTimeMs } from '../../cluster/components/settings-table.js';
import { locateParameter } from '../../deployment/programs/pgbouncer/follow.js';
import type { Fix } from '../../deployment/fix.js';
import type { EtcdMember } from '../../cluster/topology/programs/etcd/member.js';
import { formatBound } from '../../core/units.js';
import type { AddressTimes, Configuration } from '../../verdict/hazards/promises.js';
import { adviseOnTimers, type TimedConfiguration, type TimerAdvice } from '../../verdict/model/adviser.js';
import { LEAST_TTL_S, timersOf } from '../../verdict/model/patroni-timers.js';
import { estimateRewindWaitMs } from '../../verdict/model/standby-reply.js';
import { admitSooner, dropSooner, joinChanges, type TimerChange } from '../../verdict/model/timer-changes.js';
import { DEAD_PEER_MS } from '../../verdict/model/timers.js';
import { type Symptom, rule, type Found, type Situation, type Subject } from '../rule.js';
import { setTimers } from '../timers.js';
import { missesLeaders } from './way.js';

const LEAST_FAILOVER_MS = LEAST_TTL_S * 1000 + DEAD_PEER_MS;

/** After a crash of PostgreSQL, Patroni gives the key up, and goes on answering the proxy's checks. */
const GIVES_KEY_UP: readonly Situation[] = ['postgres-dies'];

type Checks = Pick<
  NonNullable<Configuration['proxy']>,
  `${'inter' | 'downinter' | 'fastinter' | 'timeoutCheck' | 'timeoutConnect'}Ms` | 'rwRise' | 'fall'
>;

/** Until HAProxy takes in a new leader whose check has just failed. */
function risingMs({ proxy }: { proxy?: Checks | undefined }): number {
  if (!proxy) return 0;
  const { interval, confirm } = findAdmission(proxy);
  return interval.maxMs + confirm.maxMs;
}

/** The time of keepalived that adds to a failover, or outlasts it. */
function movingMs({ address, patroni }: Configuration): number {
  const { followMs = 0, leaveMs = 0 } = address ?? {};
  return leaveMs > patroni.ttlMs + followMs ? leaveMs : followMs;
}

function isSlowToMove(configuration: Configuration): boolean {
  return movingMs(configuration) > configuration.patroni.ttlMs / 2;
}

/** Asks the adviser about the estimates of all failures. */
function advise(
  { timed, version, dcsElectionMs, proxy, nodes, standbyLostMs = 0 }: TimedConfiguration,
  limitMs: number,
): TimerAdvice | undefined {
  if (!timed) return undefined;
  const { config, dcs, failures } = timed;
  const outages = failures.map((terms) => ({ terms, config, restMs: 0 }));
  return adviseOnTimers(outages, limitMs, {
    config,
    dcs,
    patroniVersion: version,
    dcsElectionMs,
    isProxyOurs: !proxy,
    hasLostOnlyStandby: nodes.length === 2 && standbyLostMs > limitMs,
  });
}

function toFix(changes: readonly TimerChange[]): Fix | undefined {
  const { edits, cost, preconditions } = joinChanges(changes);
  const [first, ...others] = preconditions;
  return first && { edits, cost, preconditions: [first, ...others] };
}

/** A timer that Patroni does not run as it is written is set too, or the new ones would not be in force either. */
function restateTimers(change: TimerChange, subject: Subject): TimerChange {
  const { timed } = subject.configuration;
  if (change.name !== 'patroni' || !timed) return change;
  return { ...change, edits: [...setTimers(subject, timersOf(change.apply(timed.config).patroni)), ...change.edits] };
}

export const slowFailover = rule('slow-failover', (subject) =>
  [ofDrills(subject) ?? [], ofAddress(subject) ?? [], ofOtherPorts(subject)].flat(),
);

/** The settings to blame for the death of the leader, in words and as a place. */
function blame(
  { configuration, files }: Subject,
  changes: readonly TimerChange[],
): Pick<Found, 'cause' | 'otherCauses'> & { settings: string } {
  const { patroni, proxy, address, leaseMs = 0, leaderDropMs = 0 } = configuration;
  const rising = risingMs(configuration);
  const pooler = configuration.poolerRetryMs ? " and PgBouncer's timers" : '';
  const ttl = `ttl ${formatBound(patroni.ttlMs)}`;
  const has = (wanted: TimerChange['name']): boolean => changes.some(({ name }) => name === wanted);
  if (has('pooler')) {
    const [cause, ...otherCauses] = files ? locateParameter(files, 'server_login_retry') : [];
    const pause = `${formatBound(configuration.poolerRetryMs ?? 0)} for PgBouncer to try again (server_login_retry)`;
    return { settings: `${ttl} and ${pause}`, cause, otherCauses };
  }
  if (proxy && leaderDropMs > Math.max(patroni.ttlMs, leaseMs) + DEAD_PEER_MS + rising) {
    const checks = `inter ${formatBound(proxy.interMs)}, fall ${proxy.fall}`;
    return {
      settings: `${formatBound(leaderDropMs)} for HAProxy's checks to drop a silent server (${checks})${pooler}`,
      cause: { of: 'proxy', port: 'write', option: proxy.interMs > 1000 ? 'inter' : 'fall' },
    };
  }
  const moving = `${formatBound(movingMs(configuration))} for keepalived to move the virtual IP`;
  if (isSlowToMove(configuration))
    return { settings: `${ttl} and ${moving}${pooler}`, cause: address?.cause, otherCauses: address?.otherCauses };
  if (address?.followMs) return { settings: `${ttl} and ${moving}${pooler}`, cause: { of: 'dynamic', path: ['ttl'] } };
  const raised = `, which the DCS raises to ${formatBound(leaseMs)} because of its election timeout`;
  if (leaseMs > patroni.ttlMs) return { settings: `${ttl}${raised}${pooler}`, ...blameElection(files) };
  // Quicker elections also allow shorter timers. They are the cause only if the DCS's leader can die with the node.
  if (has('election') && configuration.dcsLeaderMs) {
    const elections = `elections of up to ${formatBound(configuration.dcsElectionMs ?? 0)} in the DCS`;
    return { settings: `${elections} on top of ${ttl}${pooler}`, ...blameElection(files) };
  }
  const isOfChecks = rising > patroni.ttlMs / 2 || (has('admission') && !has('patroni'));
  if (!proxy || !isOfChecks) {
    const { settings, cause } = blamePatroni(configuration, changes);
    return { settings: ttl + settings + pooler, cause };
  }
  return {
    settings: `${ttl} and ${formatBound(rising)} for HAProxy's checks (rise ${proxy.rwRise})${pooler}`,
    cause: { of: 'proxy', port: 'write', option: 'downinter' },
  };
}

/** Returns what loop_wait adds to ttl in strict mode, and the first of Patroni's timers that the fix changes. */
function blamePatroni(
  { patroni, awaitsRewind }: Configuration,
  changes: readonly TimerChange[],
): Pick<Found, 'cause'> & { settings: string } {
  if (!awaitsRewind) return { settings: '', cause: { of: 'dynamic', path: ['ttl'] } };
  const edits = changes.flatMap((change) => (change.name === 'patroni' ? change.edits : []));
  const [path = ['ttl']] = edits.flatMap((edit) => (edit.of === 'dynamic' ? [edit.path] : []));
  const wait = `${formatBound(estimateRewindWaitMs(patroni))} for a standby's rewind in strict mode`;
  return { settings: ` and ${wait} (loop_wait ${formatBound(patroni.loopWaitMs)})`, cause: { of: 'dynamic', path } };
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
  configuration: Configuration,
  rtoMs: number,
): Pick<Found, 'rulesOut' | 'rulesOutIn' | 'rulesOutUnless' | 'isEstimate'> {
  const { estimateMs = 0, standbyLostMs = 0, assumed, address } = configuration;
  const rulesOutIn: Situation[] = [];
  if (estimateMs - (assumed?.ms ?? 0) > rtoMs) rulesOutIn.push('leader-gone');
  if (standbyLostMs - (assumed?.ms ?? 0) > rtoMs) rulesOutIn.push('standby-silent');
  if (address && address.leaveMs > rtoMs && !missesTwice(configuration, rtoMs))
    rulesOutIn.push(findLeavingSituation(address));
  if (rulesOutIn.length === 0) return {};
  // A leader that has only lost its DCS takes writes until it demotes itself, so its outage is shorter than a dead one's.
  return {
    rulesOut: 'rto',
    rulesOutIn,
    rulesOutUnless: [...GIVES_KEY_UP, 'leader-demotes', 'unit-decides'],
    isEstimate: true,
  };
}

/** keepalived's `fall` delays only a holder whose host lives on. */
function findLeavingSituation({ followMs }: AddressTimes): Situation {
  return followMs > 0 ? 'handover' : 'proxy-lost';
}

/** Whether the virtual IP and a dead leader both miss the RTO. They wait for different timers, so each has its warning. */
function missesTwice({ address, estimateMs = 0 }: Configuration, rtoMs: number): boolean {
  return Math.min(address?.leaveMs ?? 0, estimateMs) > rtoMs;
}

/** The virtual IP leaves a live host too late. No leader key has to expire for that. */
function ofAddress({ configuration, objectives: { rtoMs = Infinity } }: Subject): Found | undefined {
  const { address, timed } = configuration;
  if (!address || !timed || !missesTwice(configuration, rtoMs)) return undefined;
  const failures = timed.failures.filter((terms) => terms.some(({ name }) => name === 'address-leaves'));
  const { changes = [], worstMs } = advise({ ...configuration, timed: { ...timed, failures } }, rtoMs) ?? {};
  const fix = toFix(changes);
  const when = [findLeavingSituation(address)];
  return {
    of: 'virtual IP',
    title: 'keepalived is slow to move the virtual IP',
    severity: 'outage',
    text: `the virtual IP can stay on a live host for ${Math.ceil(address.leaveMs / 1000)} s after the check of keepalived has begun to fail there`,
    cause: address.cause,
    otherCauses: address.otherCauses,
    symptoms: [{ harm: 'outage', lastsUntilHeal: false, isOfTimers: true, when }],
    rulesOut: 'rto',
    rulesOutIn: when,
    isEstimate: true,
    outageMs: address.leaveMs,
    fixedOutageMs: worstMs,
    ...(fix
      ? { fix: { ...fix, isTrade: true } }
      : { whyNoFix: 'Shorter timers of keepalived gain little. Choose a longer RTO.' }),
  };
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
  // A drill can miss an RTO that the estimate meets. Its fix has to gain more than two failovers differ by chance.
  const { changes = [], worstMs: fixedMs } =
    advise(configuration, worstMs > rtoMs ? rtoMs : worstMs - promises.spreadMs) ?? {};
  const fix = toFix(changes.map((change) => restateTimers(change, subject)));
  const { settings, ...causes } = blame(subject, changes);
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
  const ofTimers: Symptom = { harm: 'outage', lastsUntilHeal: false, isOfTimers: true };
  return {
    title: 'The timers make a failover slow',
    severity: 'outage',
    text: clauses.filter(Boolean).join(''),
    // A pooler with a fixed node follows no failover at all, which has its own rule.
    isGuess: worstMs <= rtoMs || (subject.files !== undefined && missesLeaders(subject.files)),
    textOfRun: `the timers are too long for your limit: ${settings}${isUnreachable ? `. No timers keep a dead leader's outage below ${formatBound(LEAST_FAILOVER_MS)}` : ''}`,
    ...causes,
    symptoms: [
      { ...ofTimers, when: ['leader-gone'], unless: [...GIVES_KEY_UP, 'unit-decides'] },
      { ...ofTimers, when: configuration.address ? ['proxy-lost', 'holder-lost'] : [] },
      { ...ofTimers, when: ['patroni-hangs', 'handover', 'each-node-leads'] },
      { ...ofTimers, when: standbyLostMs > 0 ? ['standby-gone'] : [] },
    ],
    ...weighTimers(configuration, rtoMs),
    reads: configuration.proxy && Math.max(risingMs(configuration), leaderDropMs) > rtoMs ? ['haproxy'] : undefined,
    outageMs: worstMs,
    fixedOutageMs: fixedMs,
    isUnreachable,
    ...(fix
      ? { fix: { ...fix, isTrade: true } }
      : {
          whyNoFix: `${configuration.proxy ? 'ttl and the health checks are' : 'ttl is'} as short as is safe. Choose a longer RTO.`,
        }),
  };
}

/** A further port for writes whose own checks make it miss the RTO. No drill uses it, so it rules out nothing. */
function ofOtherPorts({ configuration, objectives: { rtoMs = Infinity }, files }: Subject): Found[] {
  const electedMs = (configuration.electedMs ?? 0) - risingMs(configuration);
  return (files?.otherPorts ?? []).flatMap((port) => {
    const { use, side, label, servers } = port;
    const proxy = checksOf(port);
    const [rising, dropMs] = [risingMs({ proxy }), fallingMs(proxy, unansweredCheckMs(proxy)).maxMs];
    const isSlowToAdmit = rising > risingMs(configuration) && electedMs <= rtoMs && electedMs + rising > rtoMs;
    const isSlowToDrop = dropMs > Math.max(rtoMs, electedMs + rising, configuration.leaderDropMs ?? 0);
    const fix = toFix(
      [isSlowToDrop && dropSooner(proxy), isSlowToAdmit && admitSooner(proxy)].flatMap((one) => one || []),
    );
    if (use !== 'write' || !fix) return [];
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
      fix: { ...fix, edits: fix.edits.map((edit) => ({ ...edit, side })) },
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
