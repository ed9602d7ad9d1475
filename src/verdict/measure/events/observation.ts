import { isDcs, recordedDcs, watchesDcs } from '../../../cluster/components/dcs-models.js';
import { majorityOf } from '../../../cluster/components/dcs.js';
import { routerModelOf, watchesProxy } from '../../../cluster/components/router-models.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Gap } from '../../../history/events.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Facts } from './facts.js';
import { hits, hitsDcsLeader, type Injection } from './injections.js';
import type { RejoinFacts } from '../rejoin/rejoin.js';
import { explainsSilence, silencesOf } from './silences.js';
import { overlapMs, type Interval } from '../../../core/interval.js';
import { describeRoute } from '../routes/describe-route.js';
import { atSite } from '../../../cluster/components/sites.js';

/** What an observer watches; checks say which of these they depend on. */
export type ObserverKind = 'dcs' | 'proxy' | 'probe' | 'logs' | 'rest' | 'answers' | 'other';

export interface Blindness {
  observer: string;
  kind: ObserverKind;
  node: string | null;
  /** How long it was blind within the time that matters. */
  totalMs: number;
  times: Interval[];
  reason: string;
  events: number[];
}

interface Blind extends Interval {
  observer: string;
  node: string | null;
  reason: string;
  id: number;
}

/** A shorter blindness changes no verdict: observers poll and reconnect. */
export const TOLERATED_MS = 1000;

/** The kind by the observer's name in the history: `etcd-watch`, `haproxy-stats`, `probe`, `logs`, `patroni-rest` … */
function observerKind(name: string): ObserverKind {
  if (watchesDcs(name)) return 'dcs';
  if (watchesProxy(name)) return 'proxy';
  if (/probe|direct/i.test(name)) return 'probe';
  if (/^log/i.test(name)) return 'logs';
  return /patroni|rest|member/i.test(name) ? 'rest' : 'other';
}

/**
 * The observers that were blind for a second or more in total, from the first fault until the first target is back and
 * everything is healed; where that is not known, until the load ends.
 */
export function blindnessOf(
  facts: Facts,
  injections: readonly Injection[],
  { streaming }: RejoinFacts,
  rounds: number,
): Blindness[] {
  const window: Interval = { fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.load.toMs };
  // T9 is about the first target in the first round.
  if (rounds === 1 && streaming && injections.every(({ healed }) => healed !== null))
    window.toMs = Math.max(streaming.atMs, ...injections.map(({ healed }) => healed?.t ?? 0));
  const gaps = facts.gaps
    .filter((gap) => !isOfOtherRoute(gap, facts) && !isOfUnreadLog(gap, facts) && !isExplained(gap, facts, injections))
    .map(({ observer, node = null, reason, id, fromMs, t }) => ({
      observer,
      node,
      reason,
      id,
      fromMs,
      toMs: t,
    }));
  const silences = silencesOf(facts, injections).map((silence) => ({ observer: 'probe', ...silence }));
  const groups = Map.groupBy<string, Blind>(
    [...gaps, ...silences],
    ({ observer, node }) => `${observer} ${node ?? ''}`,
  );
  const blind = [...groups.values()].flatMap((blinds) => {
    const [first] = blinds;
    const totalMs = blinds.reduce((sum, blind) => sum + overlapMs(blind, window), 0);
    if (!first || totalMs < TOLERATED_MS) return [];
    const { observer, node, reason } = first;
    const events = blinds.slice(0, 5).map(({ id }) => id);
    return [{ observer, kind: observerKind(observer), node, totalMs, times: blinds, reason, events }];
  });
  return [...blind, ...anonymousAnswers(facts)];
}

/** What a proxy beside the route of the load says is only about that proxy's own route. */
function isOfOtherRoute({ observer, node }: Gap, { config }: Facts): boolean {
  return observerKind(observer) === 'proxy' && node !== undefined && !isProxyOf(node, routeOf(config));
}

/** No check reads the log of a DCS, or of a proxy that shares a host and is known by its address: only T7 does. */
function isOfUnreadLog({ observer, node }: Gap, { start, config }: Facts): boolean {
  const { role = 'patroni', host } = start?.nodes.find(({ name }) => name === node) ?? {};
  const isUnseenProxy = role !== 'patroni' && host !== undefined && !routerModelOf(config).hasView;
  return observerKind(observer) === 'logs' && (isDcs(role) || isUnseenProxy);
}

/** Answers without a node's name are counted as time: each slot of this length with such an answer counts in full. */
const ANONYMOUS_SLOT_MS = 100;

/**
 * Operations of the load that succeeded without naming the node that carried them out: where they were routed is
 * unknown. A Patroni that lost the setting with the name has hidden misroutes before
 * (docs/reference/findings.md#dotted-settings). A few are tolerated: while Patroni writes postgresql.conf, a session that reads
 * it finds no name there.
 */
function anonymousAnswers({ config, writes, ackStreaks, unacknowledged, reads }: Facts): Blindness[] {
  const slots = new Set<number>();
  const anonymous: number[] = [];
  const isNamed = ackStreaks.every(({ first }) => first.node !== undefined);
  // Without copies: there may be a million.
  for (const operations of [isNamed ? unacknowledged : writes, reads]) {
    for (const operation of operations) {
      if (operation.node !== undefined || operation.outcome !== 'ok') continue;
      anonymous.push(operation.id);
      slots.add(Math.floor(operation.t / ANONYMOUS_SLOT_MS));
    }
  }
  const totalMs = slots.size * ANONYMOUS_SLOT_MS;
  if (totalMs < TOLERATED_MS) return [];
  const reason = `${anonymous.length} answers ${describeRoute(config)} did not say which node gave them`;
  return [
    { observer: 'answers', kind: 'answers', node: null, totalMs, times: [], reason, events: anonymous.slice(0, 5) },
  ];
}

/** How long an observer may stay blind after the heal of what it watches: a DCS has to elect, a client to reconnect. */
const SIGHT_RETURNS_MS = 15_000;
/** A gap begins with the last successful look, which may have been this long before the fault. */
const LAST_LOOK_MS = 3000;

/**
 * Whether a fault explains the gap: a DCS without a majority or a leader answers no read, and nothing can change in it;
 * a dead proxy routes no connection.
 */
function isExplained(gap: Gap, { start, config }: Facts, injections: readonly Injection[]): boolean {
  const { router } = routeOf(config);
  const kind = observerKind(gap.observer);
  const isWatched = { dcs: isDcs, proxy: (role: string) => role === router }[kind as 'dcs' | 'proxy'] as
    | ((role: string) => boolean)
    | undefined;
  if (!isWatched) return false;
  // A route may lead through several proxies, whose role is not the name of its router.
  const isOwn = kind === 'proxy' && gap.node !== undefined;
  const nodes = isOwn ? [gap.node ?? ''] : namesOf(start && atSite(start, gap.site), isWatched);
  const around = injections.filter(
    ({ beganMs, healed }) =>
      gap.fromMs >= beganMs - LAST_LOOK_MS && gap.t <= (healed?.t ?? Number.POSITIVE_INFINITY) + SIGHT_RETURNS_MS,
  );
  const down = nodes.filter((node) => around.some((injection) => hits(injection, node) && mayStopService(injection)));
  if (kind !== 'dcs') return down.length > 0;
  // What a slow DCS changes meanwhile, the observer learns late.
  if (around.some(({ node, step }) => nodes.includes(node) && step !== null && traitsOf(step).slowsNode)) return true;
  if (around.some((injection) => down.includes(injection.node) && isElectionAtReturn(gap, injection))) return true;
  const hasMajority = nodes.length - down.length >= majorityOf(nodes.length);
  return nodes.length > 0 && (!hasMajority || isElection(gap, { start, config }, injections));
}

/** Whether a DCS or a proxy on the node of the fault may have answered nothing. */
export function mayStopService(injection: Injection): boolean {
  return explainsSilence(injection) || (injection.step !== null && traitsOf(injection.step).stopsService === true);
}

/** For the observer's next look, once there is a leader. */
const LOOKS_AGAIN_MS = 1000;

/** A DCS whose timers were not read may be slower than by default: installers give etcd an election timeout of 5 s. */
const UNREAD_ELECTION_MS = 10_000;

/** Whether the DCS lost its leader, and may have had none until then. */
function isElection(
  { fromMs, t }: Gap,
  { start, config }: Pick<Facts, 'start' | 'config'>,
  injections: readonly Injection[],
): boolean {
  const { timing } = recordedDcs(start?.nodes).model;
  const leastMs = timing.election && config?.dcs?.isUnread ? UNREAD_ELECTION_MS : 0;
  const electedWithinMs = Math.max(leastMs, timing.election?.(config?.dcs) ?? 0) + LOOKS_AGAIN_MS;
  return injections.some(
    (injection) =>
      mayStopService(injection) &&
      hitsDcsLeader(injection) &&
      fromMs >= injection.beganMs - LAST_LOOK_MS &&
      t <= injection.beganMs + electedWithinMs,
  );
}

/**
 * Without pre-vote, as in etcd before 3.5, a member that was cut off returns with a higher term and deposes the leader.
 * It cannot win, so the election may take several rounds.
 */
function isElectionAtReturn({ fromMs, hasElected }: Gap, { healed }: Injection): boolean {
  return hasElected === true && healed !== null && fromMs >= healed.t - LAST_LOOK_MS;
}

function namesOf(start: Facts['start'], isWatched: (role: string) => boolean): string[] {
  return (start?.nodes ?? []).filter(({ role }) => isWatched(role)).map(({ name }) => name);
}

/** The PostgreSQL nodes without any probe. */
export function unprobedNodes(facts: Facts): string[] {
  return facts.patroniNodes.filter((node) => !facts.probesByNode.has(node));
}
