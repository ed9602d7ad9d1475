import { isDcs, watchesDcs } from '../../../cluster/components/dcs-models.js';
import { findMostFrequent } from '../../../core/most-frequent.js';
import type { Interval } from '../../../core/interval.js';
import type { ProxyServer, Read, Write } from '../../../history/events.js';
import { fingerprintError } from '../../../history/log-error.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Analysis } from '../../measure/analysis.js';
import type { Facts } from '../../measure/events/facts.js';
import { isDownAt, listDcsDown, listFaultsInForce } from '../../measure/events/downtimes.js';
import type { Injection } from '../../measure/events/injections.js';
import { holderAt } from '../../measure/failover/leader.js';
import { routesAt } from '../../measure/failover/milestones.js';
import { wasAbandoned } from '../../measure/outage/outage.js';
import { findAnswer, isWithin, type Answer } from './answers.js';

/** The moment of an outage that a result shows. */
export interface Moment {
  analysis: Analysis;
  /** Those of the route that was down. */
  facts: Facts;
  use: 'write' | 'read';
  outage: Interval;
  /** The part of the outage that the moment stands for. It ends before the heal. */
  time: Interval;
  atMs: number;
  /** The miss is not about the holder of the leader key alone. */
  isOfAllNodes?: boolean;
}

/** What each observer saw at that moment. Nothing in it is inferred. */
export interface State extends Moment {
  /** Null: no node had the leader key. Undefined: the key was not seen. */
  holder: string | null | undefined;
  /** The holder, or else the last one. */
  leader: string;
  answer: Answer | undefined;
  /** The members of the leader's DCS, if so many were down that it had no quorum. */
  dcsDown: string[];
  /** The programs of the route that were down. */
  routersDown: string[];
  /** The last status of each server, as the proxies in use showed it. `t` is when it last went up or down. */
  servers: ProxyServer[];
  /** The requests that failed in that time, and those of them with the most frequent error. */
  failed: (Write | Read)[];
  mostFailed: (Write | Read)[];
  faults: Injection[];
}

export function readState(moment: Moment): State {
  const { analysis, facts, use, outage, time, atMs } = moment;
  const { leaderKeys, gaps, start, config } = facts;
  const nodes = start?.nodes ?? [];
  const leader = leaderKeys.findLast(({ op, t }) => op === 'put' && t <= atMs)?.holder ?? '';
  const isBlind = gaps.some(({ observer, fromMs, t }) => watchesDcs(observer) && fromMs <= atMs && atMs <= t);
  const isDown = (name: string): boolean => isDownAt(analysis, name, atMs);
  const routers = nodes.filter(
    ({ role, name }) => role !== 'patroni' && !isDcs(role) && isProxyOf(name, routeOf(config)),
  );
  const isInUse = routesAt(facts, atMs);
  const changes = facts.proxyServers.filter(
    ({ backend, proxy, t }) =>
      backend === (use === 'write' ? 'postgres_rw' : 'postgres_ro') && t <= atMs && isInUse(proxy),
  );
  const failed = (use === 'write' ? facts.unacknowledged : facts.reads).filter(
    (one) => one.outcome !== 'ok' && isWithin(one, time) && !wasAbandoned(one),
  );
  return {
    ...moment,
    holder: isBlind || leader === '' ? undefined : holderAt(leaderKeys, atMs),
    leader,
    answer: findAnswer(facts, leader, atMs, outage),
    dcsDown: listDcsDown(analysis, atMs),
    routersDown: routers.map(({ name }) => name).filter(isDown),
    servers: [...Map.groupBy(changes, ({ proxy, server }) => `${proxy} ${server}`).values()]
      .flatMap((own) => findLastStatus(own) ?? [])
      .filter(({ proxy }) => !isDown(proxy)),
    failed,
    mostFailed: findMostFrequent(failed, identifyError),
    faults: listFaultsInForce(analysis, atMs),
  };
}

export function identifyError({ code, message = '' }: Write | Read): string {
  return `${code} ${fingerprintError(message)}`;
}

/** A proxy also reports a server anew when only its checks change, as in HAProxy's "UP 1/2" on the way down. */
function findLastStatus(changes: readonly ProxyServer[]): ProxyServer | undefined {
  const last = changes.at(-1);
  const first = changes[changes.findLastIndex(({ up }) => up !== last?.up) + 1];
  return last && first && { ...last, t: first.t };
}

/** Whether the node's Patroni did not answer our polls then. */
export function isSilent({ facts, atMs }: Moment, name: string): boolean {
  return facts.members.findLast(({ node, t }) => node === name && t <= atMs)?.reachable === false;
}

/** A cycle of Patroni may take this much longer than loop_wait. */
const CYCLE_WORK_MS = 3000;

/** The time up to the moment in which every Patroni that runs has logged a decision. */
export function findLastCycle({ facts, outage, atMs }: Moment): Interval {
  const cycleMs = (facts.config?.patroni.loopWaitMs ?? 0) + CYCLE_WORK_MS;
  return { fromMs: Math.max(atMs - cycleMs, Math.min(outage.fromMs, facts.firstFaultMs ?? 0)), toMs: atMs };
}
