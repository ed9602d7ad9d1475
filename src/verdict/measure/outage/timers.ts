import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import type { EffectiveConfig, LogTag, Write } from '../../../history/events.js';
import { faultOf, traitsOf } from '../../../scenario/faults/registry.js';
import { findPart } from '../../../scenario/faults/selectors.js';
import type { Analysis } from '../analysis.js';
import type { TimerInput } from '../../model/bound.js';
import { awaitsReconnection } from '../../model/strict-mode.js';
import type { Term } from '../../model/terms.js';
import { CRASHES, createTerm, KEY_EXPIRES, type TimerName } from '../../model/timers.js';
import { findSenderTimeoutMs } from '../cluster/configuration.js';
import { findSyncKey } from '../cluster/sync-key.js';
import { findQuorumBackMs } from '../events/downtimes.js';
import type { Facts } from '../events/facts.js';
import { hitsDcsLeader, isSilenced, type Injection } from '../events/injections.js';
import type { FailoverFacts } from '../failover/failovers.js';
import { isForced } from '../failover/forced.js';
import type { Milestone } from '../results.js';
import { routesAt } from '../failover/milestones.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { measureOldLeader } from './old-leader.js';
import type { Outage } from './outage.js';
import { findAwaitedRewind, findRewindWait } from './standby-rewind.js';

/** A timer of model/timers.ts, as it ran in one outage. It takes as long on any machine. */
export interface Timer extends Term {
  /** The part of the outage in which it ran. */
  used?: Interval;
  /** When it was over, if that was before `used` ends: it has then run beside a longer wait. */
  overMs?: number | undefined;
  /** How much longer it would have run at its worst timing. */
  unusedMs: number;
  /** `unusedMs` as it was, where the limit is about this run alone. */
  sparedMs?: number;
  /** The run does not show when it ended, so up to this much more may be unused. */
  unknownMs?: number;
}

/** One outage, with the facts of its route. */
export interface Seen {
  analysis: Analysis;
  facts: Facts;
  config: EffectiveConfig;
  outage: Outage<Write>;
  input: TimerInput;
}

/** An observer may see an event this long before or after the load has felt it. */
export const SEEN_APART_MS = 1000;
/** A kill of these closes a standby's connection to the leader. */
const ENDS_RECEIVER = ['container', 'postmaster'];
/** What a node logs once Patroni has noticed that PostgreSQL has crashed. */
const NOTICED_CRASH: readonly LogTag[] = ['holdup', 'crash-recovery', 'demoting'];

/** What PgBouncer answers while server_login_retry runs; older releases have the second text. */
const POOLER_PAUSES = /server_login_retry|pgbouncer cannot connect to server/;

/** Returns the timers of one outage of a route. `facts` are those of that route. */
export function listTimers(outage: Outage<Write>, facts: Facts, analysis: Analysis): Timer[] {
  const { config, start } = facts;
  if (!config) return [];
  // What the user's unread DCS may add is a doubt of its own.
  const { isUnread: _isUnread, ...known } = config.dcs ?? {};
  const input: TimerInput = {
    config: { ...config, dcs: known },
    dcs: recordedDcs(start?.nodes),
    patroniVersion: start?.versions.patroni,
    mode: 'gone',
  };
  const seen = { analysis, facts, config, outage, input };
  const within = ({ predictions }: Pick<FailoverFacts, 'predictions'>): Seen => ({
    ...seen,
    input: { ...input, ...predictions, config: input.config },
  });
  const cut = measureSparedLoad(seen);
  const failovers = analysis.failovers.filter(({ milestones: { T3, T4 = T3 } }) => isStampInside(T4, outage));
  const forced = failovers.filter(isForced);
  const all = [
    cut,
    ...forced.flatMap((one) => [
      ...measureKey(within(one), one, cut !== undefined),
      ...measureElection(within(one), one),
      ...measureOldLeader(within(one), one, cut !== undefined),
    ]),
    measureUnseenKey(seen),
    ...[analysis, ...forced].flatMap((one, index) => measureCrashNotice(within(one), one, index === 0) ?? []),
    ...measureRouter(seen),
    ...failovers.flatMap((one) => measureNewLeader(within(one), one)),
    ...measureStandby(seen),
  ];
  return all.filter((timer) => timer !== undefined);
}

/** Returns a timer that has run from `fromMs` until `toMs`, or until it was over. */
function measure(name: TimerName, { input }: Seen, fromMs: number, toMs: number): Timer & { used: Interval } {
  const term = createTerm(name, input);
  const longestMs = term.longestMs(input.config);
  const usedMs = clamp(toMs - fromMs, longestMs);
  return { ...term, used: { fromMs, toMs: fromMs + usedMs }, unusedMs: longestMs - usedMs };
}

/** A stamp is inside if it may be, by its uncertainty. */
function isStampInside(stamp: Milestone | undefined, { fromMs, toMs }: Interval): boolean {
  return isInside(stamp?.atMs, { fromMs, toMs: toMs + (stamp?.uncertaintyMs ?? 0) });
}

function isInside(ms: number | undefined, { fromMs, toMs }: Interval): boolean {
  return ms !== undefined && ms > fromMs && ms <= toMs + SEEN_APART_MS;
}

function clamp(ms: number, mostMs: number): number {
  return Math.min(Math.max(0, ms), mostMs);
}

/** A fault acts before it is proven to, so the last write dates it better, unless writes went on. */
export function findStruckMs({ beganMs, effective }: Injection, { fromMs }: Interval): number {
  return Math.max(beganMs, Math.min(fromMs, effective?.t ?? fromMs));
}

/** On a user's own cluster, a cut spares the load. A client that it hits is down from the cut on, not from the demotion. */
function measureSparedLoad({ analysis, outage: { fromMs, toMs, last, first } }: Seen): Timer | undefined {
  const cut = analysis.injections.findLast(
    ({ step, node, beganMs, healing }) =>
      step !== null &&
      faultOf(step).effect?.(step).kind === 'cut' &&
      traitsOf(step).takesNodeAway &&
      node === last.node &&
      node !== first?.node &&
      beganMs < fromMs &&
      (healing?.t ?? Infinity) > toMs,
  );
  if (!cut?.effective) return undefined;
  // That time is a part of the leader key's, so it adds nothing to the sum of the terms.
  const term = { name: 'cut', of: 'the cut', phase: 'detection', settings: [], longestMs: () => 0 } as const;
  const when = 'for a client that the cut hits at once';
  return { ...term, when, unusedMs: Math.max(0, fromMs - cut.effective.t) };
}

/** At worst, the fault comes just after the leader has renewed its key, and the DCS looks for expired keys late. */
function measureKey(seen: Seen, failover: FailoverFacts, countsFromFault: boolean): Timer[] {
  const { facts, config, outage, input } = seen;
  const { leadership, milestones, predictions } = failover;
  const [cause, goneMs] = [leadership.causedBy, milestones.T3?.atMs];
  if (!cause || goneMs === undefined || !predictions || !KEY_EXPIRES.includes(predictions.mode)) return [];
  const struckMs = findStruckMs(cause, outage);
  const electsMs = input.quorumBackMs === undefined ? struckMs : cause.beganMs + input.quorumBackMs;
  const election = measure('dcs-election', seen, electsMs, goneMs);
  const ofKnown = measure('leader-key', seen, election.used.toMs, goneMs);
  // A limit that the user may have raised counts until the run has exceeded it.
  const isRaised = ofKnown.used.toMs < goneMs;
  const key = isRaised
    ? measure('leader-key', { ...seen, input: { ...input, config } }, election.used.toMs, goneMs)
    : ofKnown;
  // The run does not show when the election ended.
  const leave = (unusedMs: number): Timer[] =>
    election.longestMs(input.config) > 0
      ? [
          { ...election, unusedMs },
          { ...key, unusedMs: 0 },
        ]
      : [{ ...key, unusedMs }];
  // Patroni's demotion and the watchdog count from the last renewal too, so the moment of the fault changes nothing.
  // Only the watchdog of a killed Patroni counts from the fault, since closing the device is a last keepalive.
  const isKilled = cause.step !== null && traitsOf(cause.step).killsPatroni === true;
  const hasStoppedItself = facts.logs.some(
    ({ node, tag, t }) =>
      node === leadership.before &&
      (tag === 'demoting' || (tag === 'watchdog-reset' && !isKilled)) &&
      t > struckMs &&
      t < outage.fromMs + SEEN_APART_MS,
  );
  // A health check ends a session of Consul whatever its ttl.
  const endsSooner = config.dcs?.sessionCheck !== undefined || config.dcs?.removesServers === true;
  if (endsSooner) return leave(0);
  if (!hasStoppedItself || countsFromFault)
    return [...leave(election.unusedMs + key.unusedMs), ...measureDrop(seen, failover)];
  // The DCS may still look for expired keys later than it did.
  const { minMs, maxMs } = input.dcs.model.timing.expiry(input.config.patroni, input.config.dcs);
  const ofKey = leave(Math.min(key.unusedMs, maxMs - minMs));
  return input.mode === 'gone' ? ofKey : [...ofKey, { ...createTerm('demotion', input), unusedMs: 0 }];
}

/** Without its Patroni, a leader takes writes until the router drops it. At worst, the router's check comes at once. */
function measureDrop({ config, outage, input }: Seen, { leadership }: FailoverFacts): Timer[] {
  const { mode } = input;
  const router = routerModelOf(config);
  const polling = router.polling?.(config);
  if (!polling || !router.endsSessions || !leadership.causedBy || (mode !== 'frozen' && mode !== 'orphaned')) return [];
  const { minMs, maxMs } = router.untilGivenUp(config, mode === 'frozen' ? 'silent' : 'refused');
  const servedMs = outage.fromMs - findStruckMs(leadership.causedBy, outage);
  return [{ ...createTerm('router-gives-up', input), unusedMs: clamp(servedMs - minMs, maxMs - minMs) }];
}

/** Without a view of the DCS, only the change of the node shows a failover, and not when the key expired. */
function measureUnseenKey({ analysis, facts, config, input, outage: { last, first } }: Seen): Timer | undefined {
  const { causedBy } = analysis.leadership;
  const mode = causedBy?.step && traitsOf(causedBy.step).failureMode(config.patroni);
  const hasMoved = first !== null && first.node !== last.node && causedBy?.node === last.node;
  if (facts.leaderKeys.some(({ op }) => op === 'delete') || analysis.failovers.length > 0) return undefined;
  if (!hasMoved || !mode || !KEY_EXPIRES.includes(mode)) return undefined;
  return { ...createTerm('leader-key', input), unusedMs: 0, unknownMs: config.patroni.loopWaitMs };
}

/** The replicas notice the free key, and then wait for a silent leader's answer. */
function measureElection(seen: Seen, { milestones: { T3, T4 } }: FailoverFacts): Timer[] {
  if (!T3 || !T4) return [];
  const question = measure('dead-peer', seen, T3.atMs, T4.atMs);
  const hasAsked = KEY_EXPIRES.includes(seen.input.mode) && question.unusedMs <= T3.uncertaintyMs + T4.uncertaintyMs;
  const askedMs = T4.atMs - (hasAsked ? durationOf(question.used) : 0);
  const loop = measure('replica-loop', seen, T3.atMs, askedMs);
  // A named candidate does not back off.
  const backoff = seen.input.mode === 'switchover' ? [] : [measure('race-backoff', seen, loop.used.toMs, askedMs)];
  const awakeMs = (backoff[0] ?? loop).used.toMs;
  const asked = hasAsked ? [{ ...measure('dead-peer', seen, awakeMs, T4.atMs), unusedMs: 0 }] : [];
  return [loop, ...backoff, ...asked].filter(({ longestMs }) => longestMs(seen.config) > 0);
}

/** Patroni notices a crash of PostgreSQL in its next cycle. */
function measureCrashNotice(
  seen: Seen,
  { leadership: { causedBy }, milestones, predictions }: Omit<FailoverFacts, 'outage' | 'phases'>,
  isInPlace: boolean,
): Timer | undefined {
  const { facts, outage } = seen;
  const mode = predictions?.mode;
  if (!causedBy || !mode || !CRASHES.includes(mode) || isInPlace !== (mode === 'crash-in-place')) return undefined;
  const struckMs = findStruckMs(causedBy, outage);
  if (Math.abs(struckMs - outage.fromMs) > SEEN_APART_MS) return undefined;
  const line = facts.logs.find(
    ({ node, tag, t }) => node === causedBy.node && t > struckMs && NOTICED_CRASH.includes(tag),
  );
  // A stall just before the crash is over before Patroni has noticed anything.
  if (line && line.t - line.unc > outage.toMs) return undefined;
  const noticedMs = Math.min(line?.t ?? Infinity, milestones.T3?.atMs ?? Infinity, outage.toMs);
  return measure('leader-loop', seen, struckMs, noticedMs);
}

/** A router that polls finds a node at its next check, which may have been just over when the node became ready. */
function measureRouter(seen: Seen): Timer[] {
  const { facts, config, outage } = seen;
  const { toMs, first } = outage;
  const router = routerModelOf(config);
  const [node, polling] = [first?.node, router.polling?.(config)];
  if (!polling || node === undefined) return [];
  const all = facts.proxyServers.filter((one) => one.backend === 'postgres_rw' && one.server === node);
  // Another proxy may have admitted the node sooner, and serves nobody. On a user's own address, any may be the one.
  const isOfRoute = routesAt(facts, toMs);
  const own = all.filter(({ proxy }) => isOfRoute(proxy));
  const views = own.length > 0 ? own : all;
  const admitted = router.movesAddress
    ? facts.vipMoves.find((one) => isInside(one.t, outage) && one.held && one.node === node)
    : views.find((one, index) => isInside(one.t, outage) && one.up && views[index - 1]?.up === false);
  const taken = facts.leaderKeys.find((one) => isInside(one.t, outage) && one.op === 'put' && one.holder === node);
  const writableMs = findWritableMs(seen);
  if (!taken && !admitted)
    return polling.retryMs === undefined ? [] : measurePoolerPause(seen, writableMs, polling.retryMs);
  // The check follows the leader key, which comes before the promotion.
  const readyMs = Math.min(taken?.t ?? writableMs, toMs);
  const routedMs = Math.min(Math.max(admitted?.t ?? toMs, writableMs), toMs);
  const ran = measure('router-checks', seen, readyMs, routedMs);
  const checks = { ...ran, overMs: admitted?.t, unusedMs: Math.min(ran.unusedMs, polling.intervalMs) };
  return polling.retryMs === undefined ? [checks] : [checks, measure('pooler-retry', seen, routedMs, toMs)];
}

/** When the node that ended the outage could first have taken a write. */
export function findWritableMs({ facts, outage: { fromMs, toMs, first } }: Seen): number {
  const direct = facts.directWrites.find(
    ({ target, outcome, startMs }) => target === first?.node && outcome === 'ok' && startMs > fromMs,
  );
  return Math.min(direct?.t ?? toMs, toMs);
}

/**
 * What the new leader took from the key until its first commit. The part that no timer explains is a term of a fixed
 * length, so that no fix promises to gain what the router did in that time.
 */
function measureNewLeader(seen: Seen, failover: FailoverFacts): Timer[] {
  const { T4, T6 = T4 } = failover.milestones;
  if (!T4 || !T6) return [];
  const writableMs = findWritableMs(seen);
  const quorum = seen.input.lacksQuorum ? measure('quorum-change', seen, T6.atMs, writableMs) : undefined;
  const reconnect = measureReconnection(seen, failover, { fromMs: T6.atMs, toMs: writableMs });
  const then = seen.input.awaitsChoice
    ? measureChoice(seen, failover, { fromMs: reconnect?.used?.toMs ?? T6.atMs, toMs: writableMs })
    : [quorum ?? measureRewind(seen, failover)];
  const waits = [reconnect, ...then].filter((timer) => timer !== undefined);
  const ownMs = Math.max(0, Math.min(waits.length > 0 ? T6.atMs : Infinity, writableMs) - T4.atMs);
  const own = { ...createTerm('promotion', seen.input), longestMs: () => ownMs, unusedMs: 0 };
  return [...(ownMs > 0 && routerModelOf(seen.config).polling?.(seen.config) ? [own] : []), ...waits];
}

/** The route may have taken longer than the standby did, and that time is no longer unused. */
function measureReconnection(seen: Seen, failover: FailoverFacts, { fromMs, toMs }: Interval): Timer | undefined {
  if (!failover.predictions || !awaitsReconnection(seen.input)) return undefined;
  if (findAwaitedRewind({ ...failover, facts: seen.facts })) return undefined;
  const timer = measure('standby-reconnect', seen, fromMs, toMs);
  return { ...timer, unusedMs: measure('standby-reconnect', seen, fromMs, seen.outage.toMs).unusedMs };
}

/** From the promotion to the first commit, a standby may have to rewind, and then the new leader has to name it. */
function measureChoice(seen: Seen, failover: FailoverFacts, { fromMs, toMs }: Interval): Timer[] {
  const rewind = findAwaitedRewind({ ...failover, facts: seen.facts });
  if (!rewind && !seen.input.standbyAhead) return [measure('standby-choice', seen, fromMs, toMs)];
  const streams =
    rewind && seen.facts.logs.find(({ tag, node, t }) => tag === 'streaming' && node === rewind.node && t > rewind.t);
  const streamsMs = rewind ? Math.min(streams?.t ?? toMs, toMs) : fromMs;
  const { used: _machineTime, ...rewinding } = measure('standby-rewind', seen, fromMs, streamsMs);
  return [rewinding, measure('standby-choice', seen, streamsMs, toMs)];
}

/** A pooler also pauses when its server was away for a moment without a failover. Its errors show that. */
function measurePoolerPause(seen: Seen, writableMs: number, retryMs: number): Timer[] {
  const { analysis, facts, outage } = seen;
  if (!facts.writes.some(({ t, message = '' }) => isInside(t, outage) && POOLER_PAUSES.test(message))) return [];
  const signsMs = [
    ...facts.proxyServers.filter(({ backend, up }) => backend === 'postgres_rw' && up).map(({ t }) => t),
    ...analysis.injections.flatMap(({ effective, healing }) =>
      [effective?.t, healing?.t].filter((t) => t !== undefined),
    ),
  ];
  const backMs = Math.max(writableMs, outage.toMs - retryMs, ...signsMs.filter((t) => t <= outage.toMs));
  return [measure('pooler-retry', seen, backMs, outage.toMs)];
}

/** In strict mode, the wait for a standby that has to rewind counts whether this run has met it or not. */
function measureRewind({ facts, outage, input }: Seen, failover: FailoverFacts): Timer | undefined {
  const term = createTerm('standby-rewind', input);
  const wait = findRewindWait(outage, { ...failover, facts }, term.longestMs(input.config));
  return wait && { ...term, ...wait };
}

/** The leader names another synchronous standby in its next cycle; for a silent one, only once its key has expired. */
function measureStandby(seen: Seen): Timer[] {
  const { analysis, facts, config, outage } = seen;
  const { fromMs, toMs, last, first } = outage;
  const { synchronousMode, loopWaitMs, quorumCommit } = config.patroni;
  if (!synchronousMode || first?.node !== last.node) return [];
  const inForce = analysis.injections.filter(
    ({ beganMs, healing }) => beganMs < toMs && (healing?.t ?? Infinity) > toMs,
  );
  const lost = inForce.filter(({ node }) => node !== last.node && facts.patroniNodes.includes(node));
  if (durationOf(outage) > loopWaitMs && lost.some(isSilenced))
    return measureSilentStandby(seen, inForce.findLast(hitsDcsLeader));
  const hasDied = (one: Injection): boolean =>
    one.step !== null &&
    (findPart(one.step.target) === 'sync-standby' ||
      findSyncKey(facts, one.beganMs)?.standbys.includes(one.node) === true) &&
    !isSilenced(one) &&
    ENDS_RECEIVER.includes(traitsOf(one.step).killsOnce ?? '') &&
    Math.abs(findStruckMs(one, outage) - fromMs) <= SEEN_APART_MS;
  return !quorumCommit && lost.some(hasDied) ? [measure('leader-loop', seen, fromMs, toMs)] : [];
}

/** `ofDcs`: the fault that has taken the leader of the DCS along. */
function measureSilentStandby(seen: Seen, ofDcs: Injection | undefined): Timer[] {
  const { analysis, config, outage } = seen;
  const { ttlMs, loopWaitMs } = config.patroni;
  const lengthMs = durationOf(outage);
  const setMs = findSenderTimeoutMs(analysis.scenario.stack);
  // Where wal_sender_timeout is not known, only a wait that ends before any key can expire shows a short one.
  const awaitedKey = lengthMs >= ttlMs - loopWaitMs - SEEN_APART_MS;
  const senderTimeoutMs = awaitedKey || (setMs ?? Infinity) <= ttlMs ? setMs : lengthMs;
  const electsMs = findQuorumBackMs(analysis, outage) ?? ofDcs?.effective?.t;
  const dcsLeaderLostMs = electsMs === undefined ? undefined : electsMs - outage.fromMs;
  const own = { ...seen, input: { ...seen.input, senderTimeoutMs, dcsLeaderLostMs } };
  const key = measure('standby-key', own, outage.fromMs, outage.toMs);
  return [key, measure('leader-loop', own, key.used.toMs, outage.toMs)];
}
