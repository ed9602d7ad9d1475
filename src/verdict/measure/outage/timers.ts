import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import type { EffectiveConfig, LogTag, Write } from '../../../history/events.js';
import { faultOf, traitsOf } from '../../../scenario/faults/registry.js';
import { findPart } from '../../../scenario/faults/selectors.js';
import { silencesStandby } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { findRenewalMs } from '../../model/lease.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import type { FailoverFacts } from '../failover/failovers.js';
import { isForced } from '../failover/forced.js';
import { routesAt } from '../failover/milestones.js';
import type { FailureMode } from '../../model/predictions.js';
import { MEMBER_TIMEOUT_MS } from '../harness/delay.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import type { Outage } from './outage.js';

/** A timer that writes had to wait for. It takes as long on any machine. */
export interface Timer {
  /** As a noun: "HAProxy's checks". */
  of: string;
  /** The part of the outage in which it ran. */
  used?: Interval;
  /** How much longer it would have run at its worst timing. */
  unusedMs: number;
  /** The run does not show when it ended, so up to this much more may be unused. */
  unknownMs?: number;
  /** A client that connects to the nodes themselves does not wait for it. */
  isOfRouter?: true;
}

/** One outage, with the facts of its route. */
interface Seen {
  analysis: Analysis;
  facts: Facts;
  config: EffectiveConfig;
  outage: Outage<Write>;
}

/** An observer may see an event this long before or after the load has felt it. */
const SEEN_APART_MS = 1000;
/** The leader stops renewing its key, and does not give it up. */
const KEY_EXPIRES: readonly FailureMode[] = ['gone', 'isolated', 'frozen', 'orphaned', 'cut-from-dcs'];
const CRASHES: readonly FailureMode[] = ['crash-in-place', 'crash-failover', 'crash-unstartable'];
/** What a node logs once Patroni has noticed that PostgreSQL has crashed. */
const NOTICED_CRASH: readonly LogTag[] = ['holdup', 'crash-recovery', 'demoting'];

/** Returns the timers of one outage of a route. `facts` are those of that route. */
export function listTimers(outage: Outage<Write>, facts: Facts, analysis: Analysis): Timer[] {
  const { config } = facts;
  if (!config) return [];
  const seen = { analysis, facts, config, outage };
  const cut = measureSparedLoad(seen);
  const failovers = analysis.failovers.filter(
    (one) => isForced(one) && isInside((one.milestones.T4 ?? one.milestones.T3)?.atMs, outage),
  );
  const all = [
    cut,
    ...failovers.flatMap((one) => [...measureKey(seen, one, cut !== undefined), ...measureElection(seen, one)]),
    measureUnseenKey(seen),
    ...[analysis, ...failovers].flatMap((one, index) => measureCrashNotice(seen, one, index === 0) ?? []),
    ...measureRouter(seen),
    measureStandby(seen),
  ];
  return all.filter((timer) => timer !== undefined);
}

function isInside(ms: number | undefined, { fromMs, toMs }: Interval): boolean {
  return ms !== undefined && ms > fromMs && ms <= toMs + SEEN_APART_MS;
}

function clamp(ms: number, mostMs: number): number {
  return Math.min(Math.max(0, ms), mostMs);
}

/** A fault acts before it is proven to, so the last write dates it better, unless writes went on. */
function findStruckMs({ beganMs, effective }: Injection, { fromMs }: Interval): number {
  return Math.max(beganMs, Math.min(fromMs, effective?.t ?? fromMs));
}

/** A cut spares the load's own way to the leader. A client that it hits is down from the cut on, not from the demotion. */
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
  return { of: 'the cut', unusedMs: Math.max(0, fromMs - cut.effective.t) };
}

/** At worst, the fault comes just after the leader has renewed its key, and the DCS looks for expired keys late. */
function measureKey(seen: Seen, failover: FailoverFacts, countsFromFault: boolean): Timer[] {
  const { facts, config, outage } = seen;
  const { leadership, milestones, predictions } = failover;
  const [cause, goneMs] = [leadership.causedBy, milestones.T3?.atMs];
  if (!cause || goneMs === undefined || !predictions || !KEY_EXPIRES.includes(predictions.mode)) return [];
  const struckMs = findStruckMs(cause, outage);
  const usedMs = goneMs - struckMs;
  const { timing } = recordedDcs(facts.start?.nodes).model;
  const renewedMs = findRenewalMs(timing, omitUnread(config), predictions.dcsLeaderLostMs);
  const lifetimeMs = renewedMs + findLifetimeMs(seen, usedMs - renewedMs);
  const of = renewedMs > 0 ? "the DCS's election" : 'the leader key';
  const key = { of, used: { fromMs: struckMs, toMs: struckMs + Math.min(usedMs, lifetimeMs) } };
  // Patroni's demotion and the watchdog count from the last renewal too, so the moment of the fault changes nothing.
  const hasStoppedItself = facts.logs.some(
    ({ node, tag, t }) =>
      node === leadership.before &&
      (tag === 'demoting' || tag === 'watchdog-reset') &&
      t > struckMs &&
      t < outage.fromMs + SEEN_APART_MS,
  );
  // A health check ends a session of Consul whatever its ttl.
  const endsSooner = config.dcs?.sessionCheck !== undefined || config.dcs?.removesServers === true;
  if (endsSooner || (hasStoppedItself && !countsFromFault)) return [{ ...key, unusedMs: 0 }];
  return [{ ...key, unusedMs: Math.max(0, lifetimeMs - usedMs) }, ...measureDrop(seen, failover)];
}

/** What the user's unread DCS may add is a doubt of its own. */
function omitUnread({ dcs }: EffectiveConfig): EffectiveConfig['dcs'] {
  const { isUnread: _isUnread, ...known } = dcs ?? {};
  return known;
}

/** The longest that the DCS keeps a key. A limit that the user may have raised counts until the run has exceeded it. */
function findLifetimeMs({ facts, config }: Seen, usedMs: number): number {
  const { timing } = recordedDcs(facts.start?.nodes).model;
  const usualMs = timing.expiry(config.patroni, omitUnread(config)).maxMs;
  return usedMs <= usualMs ? usualMs : timing.expiry(config.patroni, config.dcs).maxMs;
}

/** Without its Patroni, a leader takes writes until the router drops it. At worst, the router's check comes at once. */
function measureDrop({ config, outage }: Seen, { leadership, predictions }: FailoverFacts): Timer[] {
  const mode = predictions?.mode;
  const router = routerModelOf(config);
  const polling = router.polling?.(config);
  if (!polling || !router.endsSessions || !leadership.causedBy || (mode !== 'frozen' && mode !== 'orphaned')) return [];
  const { minMs, maxMs } = router.untilGivenUp(config, mode === 'frozen' ? 'silent' : 'refused');
  const servedMs = outage.fromMs - findStruckMs(leadership.causedBy, outage);
  return [{ of: `${polling.title}'s checks`, unusedMs: clamp(servedMs - minMs, maxMs - minMs), isOfRouter: true }];
}

/** Without a view of the DCS, only the change of the node shows a failover, and not when the key expired. */
function measureUnseenKey({ analysis, facts, config, outage: { last, first } }: Seen): Timer | undefined {
  const { causedBy } = analysis.leadership;
  const mode = causedBy?.step && traitsOf(causedBy.step).failureMode(config.patroni);
  const hasMoved = first !== null && first.node !== last.node && causedBy?.node === last.node;
  if (facts.leaderKeys.some(({ op }) => op === 'delete') || analysis.failovers.length > 0) return undefined;
  if (!hasMoved || !mode || !KEY_EXPIRES.includes(mode)) return undefined;
  return { of: 'the leader key', unusedMs: 0, unknownMs: config.patroni.loopWaitMs };
}

/** The replicas notice the free key, and then wait for a silent leader's answer. */
function measureElection({ facts, config }: Seen, { milestones: { T3, T4 }, predictions }: FailoverFacts): Timer[] {
  if (!T3 || !T4 || !predictions) return [];
  const hasExpired = KEY_EXPIRES.includes(predictions.mode);
  const electionMs = T4.atMs - T3.atMs;
  const askedMs = hasExpired && electionMs >= MEMBER_TIMEOUT_MS ? MEMBER_TIMEOUT_MS : 0;
  const { timing } = recordedDcs(facts.start?.nodes).model;
  const noticeMs = timing.notice(config.patroni.loopWaitMs, hasExpired, facts.start?.versions.patroni).maxMs;
  const sleptMs = Math.min(noticeMs, electionMs - askedMs);
  const used = { fromMs: T3.atMs, toMs: T3.atMs + sleptMs + askedMs };
  return [{ of: "the replicas' HA loop", used, unusedMs: noticeMs - sleptMs }];
}

/** Patroni notices a crash of PostgreSQL in its next cycle. */
function measureCrashNotice(
  { facts, config, outage }: Seen,
  { leadership: { causedBy }, milestones, predictions }: Omit<FailoverFacts, 'outage' | 'phases'>,
  isInPlace: boolean,
): Timer | undefined {
  const mode = predictions?.mode;
  if (!causedBy || !mode || !CRASHES.includes(mode) || isInPlace !== (mode === 'crash-in-place')) return undefined;
  const struckMs = findStruckMs(causedBy, outage);
  if (Math.abs(struckMs - outage.fromMs) > SEEN_APART_MS) return undefined;
  const line = facts.logs.find(
    ({ node, tag, t }) => node === causedBy.node && t > struckMs && NOTICED_CRASH.includes(tag),
  );
  const noticedMs = Math.min(line?.t ?? Infinity, milestones.T3?.atMs ?? Infinity, outage.toMs);
  const { loopWaitMs } = config.patroni;
  const usedMs = clamp(noticedMs - struckMs, loopWaitMs);
  return {
    of: "the leader's HA loop",
    used: { fromMs: struckMs, toMs: struckMs + usedMs },
    unusedMs: loopWaitMs - usedMs,
  };
}

/** A router that polls finds a node at its next check, which may have been just over when the node became ready. */
function measureRouter({ facts, config, outage }: Seen): Timer[] {
  const { fromMs, toMs, first } = outage;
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
  if (!taken && !admitted) return [];
  const direct = facts.directWrites.find((one) => one.target === node && one.outcome === 'ok' && one.startMs > fromMs);
  const writableMs = Math.min(direct?.t ?? toMs, toMs);
  // The check follows the leader key, which comes before the promotion.
  const readyMs = Math.min(taken?.t ?? writableMs, toMs);
  const routedMs = Math.min(Math.max(admitted?.t ?? toMs, writableMs), toMs);
  const latestMs = readyMs + polling.intervalMs + polling.confirmMs;
  const checks: Timer = {
    of: `${polling.title}'s checks`,
    used: { fromMs: readyMs, toMs: Math.min(routedMs, latestMs) },
    unusedMs: clamp(latestMs - routedMs, polling.intervalMs),
    isOfRouter: true,
  };
  const { retryMs } = polling;
  if (retryMs === undefined) return [checks];
  const used = { fromMs: routedMs, toMs: Math.min(toMs, routedMs + retryMs) };
  return [checks, { of: "PgBouncer's next attempt", used, unusedMs: retryMs - durationOf(used), isOfRouter: true }];
}

/** The leader names another synchronous standby in its next cycle; for a silent one, only once its key has expired. */
function measureStandby({ analysis, facts, config: { patroni }, outage }: Seen): Timer | undefined {
  const { fromMs, toMs, last, first } = outage;
  if (!patroni.synchronousMode || first?.node !== last.node) return undefined;
  const lost = analysis.injections.filter(
    ({ node, beganMs, healing }) =>
      node !== last.node && facts.patroniNodes.includes(node) && beganMs < toMs && (healing?.t ?? Infinity) > toMs,
  );
  const { ttlMs, loopWaitMs, quorumCommit } = patroni;
  const lengthMs = durationOf(outage);
  const waitFor = (mostMs: number): Timer => ({
    of: "the leader's HA loop",
    used: { fromMs, toMs: Math.min(toMs, fromMs + mostMs) },
    unusedMs: Math.max(0, mostMs - lengthMs),
  });
  if (lengthMs > loopWaitMs && lost.some(({ step }) => step && silencesStandby(step))) {
    // A short wal_sender_timeout ends the wait before the key does, at a moment that the run does not show.
    const awaitedKey = lengthMs >= ttlMs - loopWaitMs - SEEN_APART_MS;
    return waitFor((awaitedKey ? ttlMs : lengthMs) + loopWaitMs);
  }
  const hasDied = (one: Injection): boolean =>
    one.step !== null &&
    findPart(one.step.target) === 'sync-standby' &&
    traitsOf(one.step).killsOnce === 'container' &&
    Math.abs(findStruckMs(one, outage) - fromMs) <= SEEN_APART_MS;
  return !quorumCommit && lost.some(hasDied) ? waitFor(loopWaitMs) : undefined;
}
