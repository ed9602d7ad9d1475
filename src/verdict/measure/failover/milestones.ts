import { routerModelOf } from '../../../cluster/components/router-models.js';
import type { LogLine, Probe, ProxyServer, VipMove } from '../../../history/events.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Facts } from '../events/facts.js';
import type { Leadership } from './leader.js';
import {
  boundaryUncertainty,
  firstFailure,
  firstOnNewTimeline,
  servedUntil,
  type WriteOutage,
} from '../outage/write-outage.js';
import type { Milestone, MilestoneName } from '../results.js';

export type Milestones = Partial<Record<MilestoneName, Milestone>>;

/** The outage of the failover. */
type Failed = Pick<WriteOutage, 'main' | 'neverEnded'>;

interface MilestoneEvent {
  id: number;
  t: number;
  unc: number;
  src: string;
}

/** The milestone that an event shows. `uncertaintyMs` replaces the event's own where that is too small. */
export function milestone(event: MilestoneEvent, uncertaintyMs: number = event.unc): Milestone {
  return { atMs: event.t, source: event.src, uncertaintyMs, event: event.id };
}

/**
 * T0 to T8 of a run; T9 comes from rejoin.ts. A milestone that was not seen is left out.
 * T0 is the causing injection's proof (see leader.ts). T1 and T8 are the two acknowledgements around the write outage.
 */
export function milestonesOf(facts: Facts, leadership: Leadership, outage: Failed): Milestones {
  const found: Milestones = {};
  const put = (name: MilestoneName, event: MilestoneEvent | null | undefined, uncertaintyMs?: number) => {
    if (event) found[name] = milestone(event, uncertaintyMs);
  };
  put('T0', leadership.causedBy?.effective);

  const renewed = firstOnNewTimeline(facts, leadership);
  const last = outage.main?.last ?? renewed?.last;
  const first = outage.neverEnded ? undefined : (renewed?.first ?? outage.main?.first ?? undefined);
  if (last) put('T1', { ...last, t: servedUntil(last) }, Math.max(last.unc, boundaryUncertainty(facts, last.t)));
  if (outage.main) put('T2', firstFailure(facts, outage.main));
  if (first) put('T8', first, Math.max(first.unc, boundaryUncertainty(facts, first.t)));

  put('T3', leadership.lost);
  put('T4', leadership.taken);
  const holder = leadership.taken?.holder;
  if (leadership.taken && holder !== undefined) {
    const takenMs = leadership.taken.t;
    put('T5', promotionBegins(facts, holder, takenMs));
    const promoted = outOfRecovery(facts, holder, takenMs, leadership);
    put('T6', promoted);
    const { config } = facts;
    const router = routerModelOf(config);
    if (router.movesAddress) put('T7', addressCame(facts, holder, takenMs));
    // A client with a list of hosts finds the new leader as soon as it takes writes.
    else if (!router.hasView && config && !router.polling && router.assumedMs === undefined) put('T7', promoted);
    else put('T7', proxyLeads(facts, leadership, first?.t ?? Infinity));
  }
  return found;
}

/**
 * Container logs have another clock, and probes are polls: what follows the put of the key may be dated this much
 * before it.
 */
const CLOCK_SLACK_MS = 500;

/**
 * Patroni logs this once it has the lock and has asked for the promotion, not when it is done (ha.py,
 * enforce_primary_role).
 */
const PROMOTION_ASKED = /promoted self to leader/i;

function promotionBegins(facts: Facts, node: string, takenMs: number): LogLine | undefined {
  return facts.logs.find(
    (log) =>
      log.node === node &&
      log.t + log.unc >= takenMs - CLOCK_SLACK_MS &&
      (log.tag === 'promoting' || (log.tag === 'promoted' && PROMOTION_ASKED.test(log.line))),
  );
}

/**
 * T6: the earlier of a probe that finds the node out of recovery on a newer timeline, and PostgreSQL's log that it
 * accepts connections. That it has selected its timeline does not count: it is in recovery for 0.1 s more.
 */
function outOfRecovery(
  facts: Facts,
  node: string,
  takenMs: number,
  leadership: Leadership,
): Probe | LogLine | undefined {
  const { oldTimeline } = leadership;
  const probe = (facts.probesByNode.get(node) ?? []).find(
    (candidate) =>
      candidate.t >= takenMs - CLOCK_SLACK_MS &&
      candidate.inRecovery === false &&
      // Patroni may promote the same node again after it demoted itself; a node that stayed primary does not count.
      (oldTimeline === null || (candidate.timeline ?? 0) > oldTimeline),
  );
  const log = facts.logs.find(
    (candidate) =>
      candidate.node === node &&
      candidate.t + candidate.unc >= takenMs - CLOCK_SLACK_MS &&
      candidate.tag === 'accepting' &&
      isConfirmed(facts, candidate),
  );
  const first = probe && log && probe.t <= log.t ? probe : (log ?? probe);
  return first && { ...first, unc: Math.max(first.unc, first.t - lastInRecovery(facts, node, first.t)) };
}

/** Whether the node was a primary after that line: by the next probe that it answered, or else by a write. */
function isConfirmed({ probesByNode, acks }: Facts, { node, t, unc }: LogLine): boolean {
  const next = probesByNode.get(node)?.find(({ startMs, outcome }) => startMs > t + unc && outcome === 'ok');
  return next ? next.inRecovery === false : acks.some((ack) => ack.node === node && ack.t >= t - unc);
}

/**
 * When the latest probe before `beforeMs` found the node in recovery; `beforeMs` itself if there was none. PostgreSQL
 * takes writes before it logs that it accepts connections: up to 0.15 s on a busy machine.
 */
function lastInRecovery(facts: Facts, node: string, beforeMs: number): number {
  const probes = facts.probesByNode.get(node) ?? [];
  return probes.findLast(({ t, inRecovery }) => t < beforeMs && inRecovery === true)?.t ?? beforeMs;
}

/**
 * T7 where a proxy routes: when HAProxy saw the server UP. Its check asks Patroni whether the node holds the lock
 * (api.py: primary_status_code), so that can be before PostgreSQL has left recovery. A server that was UP all along (a
 * check that replicas pass too) was UP when the key was taken. If no write came until HAProxy had dropped the old
 * leader too, at `writtenMs`, T7 is that moment.
 */
function proxyLeads(facts: Facts, { taken, before: old }: Leadership, writtenMs: number): ProxyServer | undefined {
  if (!taken) return undefined;
  const isOwn = routesAt(facts, taken.t);
  const changes = facts.proxyServers.filter(({ backend, proxy }) => backend === 'postgres_rw' && isOwn(proxy));
  const own = changes.filter(({ server }) => server === taken.holder);
  const before = own.findLast((change) => change.t < taken.t - CLOCK_SLACK_MS);
  const up = before?.up
    ? { ...before, t: taken.t }
    : own.find((change) => change.up && change.t >= taken.t - CLOCK_SLACK_MS);
  if (!up || old === taken.holder || !Number.isFinite(writtenMs)) return up;
  const ofOld = changes.filter(({ server, proxy }) => server === old && proxy === up.proxy);
  if (ofOld.findLast(({ t }) => t <= up.t)?.up === false) return up;
  return ofOld.find((change) => !change.up && change.t > up.t && change.t <= writtenMs) ?? up;
}

/** Whether a proxy chose the server for the route at that time. Of several, it is the one whose host had the address. */
export function routesAt(facts: Facts, ms: number): (proxy: string) => boolean {
  const { config, start } = facts;
  const only =
    (config && routerModelOf(config).routedBy?.(config)) ?? arrivals(facts).findLast(({ t }) => t <= ms)?.node;
  const hostOf = (node: string): string => start?.nodes.find(({ name }) => name === node)?.host ?? node;
  return (proxy) => (only === undefined ? isProxyOf(proxy, routeOf(config)) : hostOf(proxy) === hostOf(only));
}

/** When the moving address of the route came to a node. It may follow the lock, as HAProxy's check does. */
function addressCame(facts: Facts, node: string, takenMs: number): VipMove | undefined {
  return arrivals(facts).find((move) => move.node === node && move.t >= takenMs - CLOCK_SLACK_MS);
}

/** The moves that brought the moving address of the route to a node. */
function arrivals({ vipMoves, config }: Facts): VipMove[] {
  const { write } = routeOf(config);
  return vipMoves.filter(({ held, address }) => held && write.startsWith(`${address}:`));
}
