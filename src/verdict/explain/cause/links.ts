import { isDcs, watchesDcs } from '../../../cluster/components/dcs-models.js';
import { majorityOf } from '../../../cluster/components/dcs.js';
import { siteOf } from '../../../cluster/components/sites.js';
import { CANNOT_CONNECT_NOW } from '../../../core/sqlstates.js';
import type { DirectWrite, Probe, ProxyServer } from '../../../history/events.js';
import { HOLDUP_LINES } from '../../../history/holdup-lines.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../../measure/analysis.js';
import type { Facts } from '../../measure/events/facts.js';
import { grouped } from '../../../core/grouped.js';
import type { Injection } from '../../measure/events/injections.js';
import { mayStopService } from '../../measure/events/observation.js';
import { lowerBound } from '../../../core/sorted.js';
import { shutdownsOf } from '../../measure/failover/held-shutdown.js';
import { holderAt } from '../../measure/failover/leader.js';
import { TIMEOUT } from '../../measure/outage/outage.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { listRestarts, type Restart } from '../../measure/events/restarts.js';

/** The links that a write depends on, in their order, with the ways in which each breaks. */
export const LINKS = {
  dcs: ['no-quorum', 'dcs-errors'],
  'leader-key': ['leader-cut-off', 'leader-silent', 'key-free'],
  postgresql: ['shutting-down', 'not-running', 'not-answering', 'in-recovery', 'commits-hang', 'refuses'],
  proxy: ['proxy-down', 'marked-down', 'other-marked-up'],
  connection: ['connection-fails'],
} as const;
export type Link = keyof typeof LINKS;
export type BreakKind = (typeof LINKS)[Link][number];

/** How the first broken link was broken at one moment. */
export interface Break {
  kind: BreakKind;
  /** The holder of the leader key, or its last one. */
  leader: string;
  /** The nodes that were down, or the server that the proxy should not have used. */
  others?: string[];
  /** The id of an event that shows it. */
  event?: number | undefined;
  /** What a program said: an error of PostgreSQL, or the state of HAProxy's check. */
  said?: string | undefined;
}

/** An attempt without an answer for this long hangs, even if it succeeds in the end. */
export const HANG_MS = 1000;
/** PostgreSQL's codes for a session that ends because the server shuts down or has crashed. */
const SERVER_GONE = ['57P01', '57P02', CANNOT_CONNECT_NOW];

/** Follows the chain of a write at any moment of one outage. */
export class Chain {
  private readonly facts: Facts;
  private readonly directWrites: ReadonlyMap<string, DirectWrite[]>;
  private readonly servers: ProxyServer[][];
  private readonly shutdowns: (Interval & { node: string })[];
  /** For each node that got errors from the DCS during the outage: the first of them. */
  private readonly dcsErrors = new Map<string, number>();

  constructor(
    private readonly analysis: Analysis,
    private readonly outage: Interval,
  ) {
    const { facts } = analysis;
    const route = routeOf(facts.config);
    const forWrites = facts.proxyServers.filter((one) => one.backend === 'postgres_rw' && isProxyOf(one.proxy, route));
    this.facts = facts;
    this.directWrites = grouped(facts.directWrites, ({ target }) => target);
    this.servers = [...grouped(forWrites, ({ proxy, server }) => `${proxy} ${server}`).values()];
    this.shutdowns = shutdownsOf(facts);
    // A leader goes on for up to retry_timeout after its first error.
    const fromMs = outage.fromMs - (facts.config?.patroni.retryTimeoutMs ?? 0);
    for (const { node, tag, t, id } of facts.logs.toReversed())
      if (tag === 'dcs-error' && t >= fromMs && t <= outage.toMs) this.dcsErrors.set(node, id);
  }

  /** The first link that was broken at that moment; undefined where an observation is missing. */
  findBreak(ms: number): Break | undefined {
    const leader = this.facts.leaderKeys.findLast(({ op, t }) => op === 'put' && t <= ms)?.holder;
    if (leader === undefined) return undefined;
    const postgres = this.checkPostgres(leader, ms);
    const hasDemoted = this.hasDemotedWithoutDcs(leader);
    // In failsafe mode, and for retry_timeout without it, a leader serves without its DCS.
    const isPrimary = postgres === 'serves' || postgres?.kind === 'commits-hang';
    const dcs = isPrimary && !hasDemoted ? undefined : this.checkDcs(leader, ms, hasDemoted);
    if (dcs || this.isKeyUnseen(ms)) return dcs;
    const key = this.checkKey(leader, ms, { hasDemoted, serves: postgres === 'serves' });
    return key ?? (postgres === 'serves' ? this.checkRoute(leader, ms) : postgres);
  }

  private checkDcs(leader: string, ms: number, hasDemoted: boolean): Break | undefined {
    const [event] = this.dcsErrors.values();
    if (event === undefined) return undefined;
    const nodes = this.facts.start?.nodes ?? [];
    const members = nodes.filter(({ role, site }) => isDcs(role) && site === siteOf(nodes, leader));
    const down = members.map(({ name }) => name).filter((name) => this.isDown(name, ms));
    if (down.length > 0 && members.length - down.length < majorityOf(members.length))
      return { kind: 'no-quorum', leader, others: down, event };
    const running = this.facts.patroniNodes.filter((node) => !this.isSilent(node, ms));
    const areAllCutOff = running.length > 1 && running.every((node) => this.dcsErrors.has(node));
    return areAllCutOff && hasDemoted ? { kind: 'dcs-errors', leader, event } : undefined;
  }

  private checkKey(leader: string, ms: number, state: { hasDemoted: boolean; serves: boolean }): Break | undefined {
    const { leaderKeys, members } = this.facts;
    if (holderAt(leaderKeys, ms) === null)
      return { kind: 'key-free', leader, event: leaderKeys.findLast(({ t }) => t <= ms)?.id };
    if (state.hasDemoted && !this.isPromotedAgain(leader, ms))
      return { kind: 'leader-cut-off', leader, event: this.dcsErrors.get(leader) };
    if (!this.isSilent(leader, ms) || this.isShuttingDown(leader, ms)) return undefined;
    const backMs = members.find(({ node, reachable, t }) => node === leader && reachable && t > ms)?.t ?? Infinity;
    const keyChange = leaderKeys.find(({ t }) => t > ms);
    // A Patroni that is stopped in order stops answering first, and then gives its key up.
    if (keyChange && keyChange.t < backMs && keyChange.t < this.findEarliestExpiryMs(leader, ms)) return undefined;
    const hasExpired = keyChange !== undefined && keyChange.t < backMs;
    // A Patroni that misses our polls may still renew its key, and one that is back in time has cost nothing by it.
    if (!hasExpired && (state.serves || !this.isDown(leader, ms) || this.isLogging(leader, ms))) return undefined;
    return { kind: 'leader-silent', leader, event: keyChange?.id };
  }

  /** The key of a leader that is silent at that moment was renewed about one cycle before its last answer. */
  private findEarliestExpiryMs(leader: string, ms: number): number {
    const { members, config } = this.facts;
    const { t = 0, unc = 0 } = members.findLast((one) => one.node === leader && one.t - one.unc <= ms) ?? {};
    const { ttlMs = 0, loopWaitMs = 0 } = config?.patroni ?? {};
    return t - unc + (ttlMs - loopWaitMs) / 2;
  }

  private checkPostgres(leader: string, ms: number): Break | 'serves' | undefined {
    if (this.isShuttingDown(leader, ms)) return { kind: 'shutting-down', leader };
    // Probes miss a quick restart, and clients meet their dead sessions only after it.
    const restart = findRestart(this.facts, leader, this.outage);
    if (restart && ms > restart.fromMs - HANG_MS && ms < restart.toMs + HANG_MS) return { kind: 'not-running', leader };
    // The harness's own sessions outlast a postmaster that hangs, so only the fault's proof shows that.
    const frozen = this.listFaults(leader, ms).find(
      ({ step }) => step && traitsOf(step).hazard === 'postmaster-freeze',
    );
    if (frozen) return { kind: 'not-answering', leader, event: frozen.effective?.id };
    const probe = this.findAttempt(ms, this.facts.probesByNode.get(leader));
    if (probe && probe.outcome !== 'ok') return classifyFailure(probe, leader, 'not-answering');
    if (probe?.inRecovery) return { kind: 'in-recovery', leader, event: probe.id };
    const write = this.findAttempt(ms, this.directWrites.get(leader));
    if (!write) return undefined;
    if (write.outcome !== 'ok') return classifyFailure(write, leader, 'commits-hang');
    // A short outage has no room for a longer hang.
    const hangMs = Math.min(HANG_MS, durationOf(this.outage) / 2);
    return write.t - write.startMs < hangMs ? 'serves' : { kind: 'commits-hang', leader, event: write.id };
  }

  private checkRoute(leader: string, ms: number): Break | undefined {
    const route = routeOf(this.facts.config);
    const others = (this.facts.start?.nodes ?? []).filter(({ role }) => role !== 'patroni' && !isDcs(role));
    const proxies = others.map(({ name }) => name).filter((name) => isProxyOf(name, route));
    const down = proxies.filter((name) => this.isDown(name, ms));
    if (down.length > 0) return { kind: 'proxy-down', leader, others: down };
    const states = this.servers.flatMap((changes) => changes.findLast(({ t }) => t <= ms) ?? []);
    const own = states.filter(({ server }) => server === leader);
    if (own[0] && own.every(({ up }) => !up))
      return { kind: 'marked-down', leader, event: own[0].id, said: own[0].detail };
    const other = states.find(({ server, up }) => up && server !== leader);
    if (own[0] && other) return { kind: 'other-marked-up', leader, others: [other.server], event: other.id };
    // A pool finds its dead sessions one by one, long after what has ended them.
    const attempt = this.findAttempt(ms, this.facts.unacknowledged);
    if (attempt?.stage === 'execute' && attempt.code !== TIMEOUT && !isErrorOfRunningServer(attempt.code))
      return undefined;
    return { kind: 'connection-fails', leader, event: own[0]?.id, said: own[0]?.detail };
  }

  /** The attempt that was under way at that moment, or else the nearest one within the outage. */
  private findAttempt<T extends Pick<Probe, 't' | 'startMs'>>(ms: number, attempts: readonly T[] = []): T | undefined {
    const index = lowerBound(attempts, ({ t }) => t >= ms);
    const last: T | undefined = attempts[index - 1];
    const next: T | undefined = attempts[index];
    if (next && next.startMs < this.outage.toMs) return next;
    return last && last.t > this.outage.fromMs ? last : undefined;
  }

  private hasDemotedWithoutDcs(leader: string): boolean {
    const { fromMs, toMs } = this.outage;
    const demoted = this.facts.logs.filter(({ node, tag, t }) => node === leader && tag === 'demoting' && t <= toMs);
    const last = demoted.at(-1);
    return last !== undefined && this.dcsErrors.has(leader) && last.t >= fromMs - HANG_MS;
  }

  private isPromotedAgain(leader: string, ms: number): boolean {
    return this.facts.logs.some(
      ({ node, tag, t }) => node === leader && tag === 'promoting' && t > this.outage.fromMs && t <= ms,
    );
  }

  private isShuttingDown(leader: string, ms: number): boolean {
    return this.shutdowns.some(({ node, fromMs, toMs }) => node === leader && fromMs <= ms && ms <= toMs);
  }

  private isSilent(name: string, ms: number): boolean {
    return this.facts.members.findLast(({ node, t, unc }) => node === name && t - unc <= ms)?.reachable === false;
  }

  /** Whether a Patroni that misses our polls at that moment goes on logging, and so is running. */
  private isLogging(name: string, ms: number): boolean {
    const { members, decisions, logErrors } = this.facts;
    const { t = 0, unc = 0 } = members.findLast((one) => one.node === name && one.t - one.unc <= ms) ?? {};
    const time = { fromMs: t - unc + HANG_MS, toMs: ms + 2 * HANG_MS };
    const own = [...decisions, ...logErrors.filter(({ program }) => program === 'patroni')];
    return own.some((line) => line.node === name && isWithin(line, time));
  }

  private isKeyUnseen(ms: number): boolean {
    return this.facts.gaps.some(({ observer, fromMs, t }) => watchesDcs(observer) && fromMs <= ms && ms <= t);
  }

  private listFaults(name: string, ms: number): Injection[] {
    return this.analysis.injections.filter(
      ({ node, beganMs, healed }) => node === name && beganMs <= ms && ms < (healed?.t ?? Infinity),
    );
  }

  /** Whether a fault kept the node from serving, or its container had ended. */
  private isDown(name: string, ms: number): boolean {
    const isHit = this.listFaults(name, ms).some(mayStopService);
    const changes = this.facts.containers.filter(({ node, action }) => node === name && /^(die|start)$/.test(action));
    return isHit || changes.findLast(({ t }) => t <= ms)?.action === 'die';
  }
}

function classifyFailure({ code = '', message, id }: Probe | DirectWrite, leader: string, silent: BreakKind): Break {
  if (code === TIMEOUT || code === 'ETIMEDOUT') return { kind: silent, leader, event: id };
  return isErrorOfRunningServer(code)
    ? { kind: 'refuses', leader, event: id, said: message }
    : { kind: 'not-running', leader, event: id };
}

/** Whether it is an SQLSTATE of a server that goes on running. */
export function isErrorOfRunningServer(code = ''): boolean {
  return /^[\dA-Z]{5}$/.test(code) && /\d/.test(code) && !SERVER_GONE.includes(code);
}

/** The time from a shutdown or a crash recovery until the node accepted writes again, if Patroni neither demoted nor rescued it. */
export function findRestart(facts: Facts, node: string, { fromMs, toMs }: Interval): Restart | undefined {
  const around = { fromMs: fromMs - HANG_MS, toMs: toMs + HANG_MS };
  const wasRescued = facts.logs.some(
    (log) => log.node === node && isWithin(log, around) && HOLDUP_LINES.restarted.test(log.line),
  );
  if (wasRescued) return undefined;
  return listRestarts(facts).find(
    (one) => one.node === node && one.isInPlace && one.fromMs >= around.fromMs && one.toMs <= around.toMs,
  );
}

export function isWithin({ t }: { t: number }, { fromMs, toMs }: Interval): boolean {
  return t >= fromMs && t <= toMs;
}
