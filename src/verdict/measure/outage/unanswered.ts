import type { FoundBug } from '../../../cluster/components/known-bugs/find.js';
import { FROZEN_CONNECTIONS } from '../../../cluster/components/known-bugs/table.js';
import { findReadRouter, routerModelOf } from '../../../cluster/components/router-models.js';
import { isUpperLimit, type Comparison } from '../../../core/comparison.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { ConnectAttempt, EffectiveConfig, ProxyServer, UntimedConnect } from '../../../history/events.js';
import { configOn, isProxyOf, routeOf } from '../../../history/route.js';
import type { Expect, Limit } from '../../model/limit.js';
import type { Analysis } from '../analysis.js';
import { formatList } from '../../../core/words.js';
import type { Facts } from '../events/facts.js';
import { STRANDED, strandedAtMs } from '../routes/stranded.js';
import { findFreeingHeal, findJudgedEnd } from './endless.js';
import { recordWait, type OutageRecord } from './record.js';
import { departureDuring, SHUTDOWN_MS } from './marked-down.js';
import { bugsInForce } from '../cluster/software.js';
import { findMax, findMin } from '../../../core/extremes.js';

/** What became of the connections without a timeout that were begun during outages. */
export interface Unanswered {
  tried: number;
  /** Those that waited on while later ones got through: to the end, until a heal, or for longer than the RTO. */
  hung: number;
  /** `bug`: the known bug that explains them. `stranded`: how many of them a virtual IP or a Service left behind. */
  places: { route: string; where: string; hung: number; bug?: string; stranded?: number }[];
  /** The sentence of the headline; empty if none hung. */
  text: string;
  /** The known bug, if it explains all. */
  bug?: string;
  evidence: number[];
}

/** After the recovery, TCP and the proxy may take this long for their next attempt. */
export const RETRY_MS = 5000;
/** Connections do not notice a recovery at the same instant. */
const SPREAD_MS = 1000;
/** How far the time of a line in HAProxy's log may be off. */
const LOG_ERROR_MS = 100;
/** With more places than this, the sentence gives their number. */
const MOST_NAMED = 3;

type Attempt = Pick<ConnectAttempt, 'startMs' | 't'> & Pick<UntimedConnect, 'port' | 'route'>;

interface Freeze {
  found: FoundBug;
  markedDown: Pick<ProxyServer, 'id' | 't' | 'server'>;
  /** HAProxy's view is not in the history: `markedDown` is when the member ceased to pass its checks. */
  isInferred?: true;
}

/** Undefined for a route that had no load, whose settings are not recorded. */
function configOf({ config }: Facts, route: string | undefined): EffectiveConfig | undefined {
  if (!config || route === undefined || route === routeOf(config).name) return config ?? undefined;
  const extra = config.routes?.find(({ name }) => name === route);
  return extra && configOn(config, extra);
}

/** The evidence that HAProxy froze an attempt: it outlived the shutdown of a server that was up when it began. */
export function freezeOf(attempt: Attempt, analysis: Analysis): Freeze | undefined {
  const { startMs, t, port, route } = attempt;
  const { facts } = analysis;
  const config = configOf(facts, route);
  const found = config && bugsInForce(analysis, config).find(({ bug }) => bug === FROZEN_CONNECTIONS);
  if (!found) return undefined;
  // Reads may go to the servers for writes: in a file with one port, or as a fallback.
  const changes = facts.proxyServers.filter(
    (one) => (port === 'read' || one.backend === 'postgres_rw') && isProxyOf(one.proxy, routeOf(config)),
  );
  // The log of a user's HAProxy has only changes, and a server that is marked down was up before.
  const wasUp = ({ proxy, backend, server }: ProxyServer): boolean =>
    [startMs - LOG_ERROR_MS, startMs + LOG_ERROR_MS].some(
      (ms) =>
        changes.findLast((one) => one.t < ms && one.proxy === proxy && one.backend === backend && one.server === server)
          ?.up ?? true,
    );
  const markedDown = changes.find(
    (one) => !one.up && one.t >= startMs - LOG_ERROR_MS && one.t <= t - SHUTDOWN_MS && wasUp(one),
  );
  // A fault on the proxy itself silences connections too, but not for long after its heal.
  const isProxyHit = analysis.injections.some(
    ({ node, beganMs, healing }) =>
      node === markedDown?.proxy && beganMs <= markedDown.t && (healing?.t ?? Infinity) > t - RETRY_MS,
  );
  if (markedDown) return isProxyHit ? undefined : { found, markedDown };
  const gone = routerModelOf(config).hasView ? undefined : departureDuring(attempt, config, analysis);
  return gone && { found, markedDown: gone, isInferred: true };
}

export interface Hang {
  id: number;
  record: OutageRecord;
  route: string;
  where: string;
  afterMs: number;
  freeze: Freeze | undefined;
  /** What its router does by design, if it began while a node was silent. */
  why: string | undefined;
  /** No setting of the cluster ends such a wait, and the user's applications are taken to have a timeout for it. */
  isStranded: boolean;
}

/**
 * What is expected of connections without a timeout: the scenario's `hungSessions`, or else the RTO. Undefined if they
 * are not judged. `writeOutage` is the limit in force on the write outage.
 */
export function findConnectionExpectation(
  { hungSessions }: Expect,
  writeOutage: Limit | undefined,
): Expect['hungSessions'] {
  if (hungSessions !== undefined || !writeOutage?.isOption) return hungSessions;
  return isUpperLimit(writeOutage.bound) ? writeOutage.bound : 'with-outage';
}

/** The limit on the wait of such a connection. Undefined without one, and for one of 0. */
export function findConnectionLimit({ scenario, limits }: Analysis): Comparison | undefined {
  const limit = findConnectionExpectation(scenario.expect, limits.writeOutage);
  return isUpperLimit(limit) && limit.value > 0 ? limit : undefined;
}

/** Returns the connections that did not get their answer by themselves, or too late. */
export function listHungConnections(analysis: Analysis): Hang[] {
  const limit = findConnectionLimit(analysis);
  return analysis.facts.untimed.flatMap((attempt) => {
    const { outcome, startMs, t } = attempt;
    const mayHang = outcome === 'unanswered' || (limit !== undefined && t - startMs > SPREAD_MS);
    const hang = mayHang ? hangOf(attempt, analysis) : undefined;
    if (!hang || outcome === 'unanswered') return hang ?? [];
    // If the route itself was down for too long, the miss is the route's.
    const isLate = !limit?.holds(t - startMs) && limit?.holds(t - startMs - hang.afterMs);
    return isLate || hang.record.end ? hang : [];
  });
}

function hangOf(attempt: UntimedConnect, analysis: Analysis): Hang | undefined {
  const { id, startMs, t, port, route, outcome } = attempt;
  const { facts } = analysis;
  const config = configOf(facts, route);
  const load = facts.extraRoutes.find(({ record }) => record.name === route) ?? facts;
  const freeze = freezeOf(attempt, analysis);
  const sinceMs = freeze && !freeze.isInferred ? freeze.markedDown.t : startMs;
  const back = (port === 'write' ? load.acks : load.reads).find((one) => one.outcome === 'ok' && one.startMs > sinceMs);
  const isFrozen = outcome === 'unanswered' && freeze !== undefined;
  const leastMs = outcome !== 'unanswered' ? SPREAD_MS : freeze && !freeze.isInferred ? 0 : RETRY_MS;
  if (!config || !back || t - back.t < leastMs) return undefined;
  const [record, router] = [routeOf(config), port === 'read' ? findReadRouter(config) : routerModelOf(config)];
  const where = `${route === undefined ? router.title : `route ${route}`} (${router.describeEndpoint(record[port])})`;
  const isInFault = analysis.injections.some((one) => one.beganMs <= startMs && startMs <= (one.healed?.t ?? Infinity));
  const leftMs = record[port].includes(':') ? strandedAtMs(attempt, facts) : undefined;
  const hasLeft = leftMs !== undefined && leftMs < (freeze?.markedDown.t ?? Infinity);
  const isAtSilentPod = isInFault && router.whyHangs !== undefined && record.writeTimeoutMs !== undefined;
  const isStranded = (hasLeft || isAtSilentPod) && analysis.scenario.userOptions?.clientTimeoutMs !== 0;
  const wait = recordWait(record.name, { fromMs: startMs, toMs: t }, [id]);
  const heal = findFreeingHeal(wait.parts, analysis);
  // A heal can free only a connection that was already waiting beside a working route.
  if (heal && heal.healMs > back.t) wait.end = findJudgedEnd({ ...wait, end: heal }, analysis);
  if (outcome === 'unanswered') wait.end = { kind: isFrozen ? 'never' : 'cut-short' };
  const seen = { id, record: wait, route: record.name, where, afterMs: t - back.t, isStranded };
  if (hasLeft) return { ...seen, freeze: undefined, why: STRANDED };
  if (!freeze && isEndedByDrop(attempt, config, facts))
    return { ...seen, freeze, why: `${router.title} had not yet dropped a silent server` };
  return { ...seen, freeze, why: isInFault ? router.whyHangs : undefined };
}

/** Whether a connection for writes was closed as its router marked a server down, within the time of those checks. */
function isEndedByDrop({ startMs, t, port, outcome }: UntimedConnect, config: EffectiveConfig, facts: Facts): boolean {
  const dropMs = routerModelOf(config).untilDropped?.(config, false)?.maxMs ?? 0;
  if (port !== 'write' || outcome !== 'failed' || t - startMs > dropMs) return false;
  return facts.proxyServers.some(
    (one) =>
      !one.up &&
      one.backend === 'postgres_rw' &&
      isProxyOf(one.proxy, routeOf(config)) &&
      Math.abs(one.t - t) < SHUTDOWN_MS,
  );
}

/** Null where none was tried: in a run without an outage, through a list of hosts, and in older histories. */
export function unansweredOf(analysis: Analysis): Unanswered | null {
  const { untimed } = analysis.facts;
  if (untimed.length === 0) return null;
  const hangs = listHungConnections(analysis);
  const bugOf = (some: readonly Hang[]): Pick<Unanswered, 'bug'> =>
    some.some(({ freeze }) => freeze) && some.every(({ freeze, isStranded }) => freeze ?? isStranded)
      ? { bug: FROZEN_CONNECTIONS.id }
      : {};
  const places = [...Map.groupBy(hangs, ({ where }) => where)].map(([where, some]) => ({
    route: some[0]?.route ?? '',
    where,
    hung: some.length,
    ...bugOf(some),
    ...(some.some((one) => one.isStranded) && { stranded: some.filter((one) => one.isStranded).length }),
  }));
  return {
    tried: untimed.length,
    hung: hangs.length,
    places,
    text: hangs.length === 0 ? '' : describeHangs(hangs, places),
    ...bugOf(hangs),
    evidence: [...new Set(hangs.flatMap(({ id, freeze }) => (freeze ? [freeze.markedDown.id, id] : id)))],
  };
}

function describeHangs(hangs: readonly Hang[], places: Unanswered['places']): string {
  const where = places.length > MOST_NAMED ? `${places.length} ports` : formatList(places.map((place) => place.where));
  const after = formatDuration(findMin(hangs.map(({ afterMs }) => afterMs)));
  const frozen = hangs.flatMap(({ freeze }) => freeze ?? []);
  const share = frozen.length < hangs.length ? `${frozen.length} of them ` : '';
  const byDesign = hangs.every((one) => one.why) ? `since ${hangs[0]?.why}` : 'for an unknown reason';
  const why = frozen[0] ? `${share}by ${describeFreeze(frozen[0])}` : byDesign;
  const connections = `${plural(hangs.length, 'connection')} without a timeout`;
  if (hangs.some(({ record }) => record.end))
    return `${connections} still hung at ${where} ${after} after the recovery, ${why}.`;
  const longest = formatDuration(findMax(hangs.map(({ record }) => record.toMs - record.fromMs)));
  return `${connections} waited for up to ${longest} at ${where}, while new ones got through.`;
}

export function describeFreeze({ found: { release, presence } }: Freeze): string {
  return `${presence === 'present' ? '' : 'what looks like '}a known bug of HAProxy ${release}`;
}
