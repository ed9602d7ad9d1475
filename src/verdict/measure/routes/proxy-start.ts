import { PROXY_MODELS, routerModelOf } from '../../../cluster/components/router-models.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import { faultOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import type { Injection } from '../events/injections.js';
import { findMax, findMin } from '../../../core/extremes.js';
import { isAboutCluster } from '../../model/limit.js';

/** A container or a host counts as healed before its proxy listens. */
const START_MS = 5000;

/** The write sessions that a proxy sent to replicas before its first checks (docs/reference/findings.md#haproxy-start). */
interface EarlyMisroutes {
  writes: Write[];
  /** The longest time from the first of them to the last, at one start. */
  ms: number;
}

/**
 * Finds the misroutes that came while a proxy started again, if they lasted no longer than an outage may. A scenario
 * that was written for this very stack has its own limit for them.
 * A check that replicas pass is a lasting mistake, whenever it shows.
 */
export function findEarlyMisroutes(analysis: Analysis): EarlyMisroutes | undefined {
  const { scenario, routes } = analysis;
  if (!isAboutCluster(scenario)) return undefined;
  const bursts = (routes.length === 0 ? [analysis] : routes).flatMap((route) => listBursts(route, analysis));
  if (bursts.length === 0) return undefined;
  return { writes: [...new Set(bursts.flatMap(({ writes }) => writes))], ms: findMax(bursts.map(({ ms }) => ms)) };
}

function listBursts(
  { facts: { config, start }, misroutes }: Pick<Analysis, 'facts' | 'misroutes'>,
  { injections, scenario }: Analysis,
): EarlyMisroutes[] {
  const router = routerModelOf(config);
  if (!config || !router.writePolicy(config).leaderOnly) return [];
  const proxies = (start?.nodes ?? []).filter(({ role }) => role in PROXY_MODELS).map(({ name }) => name);
  const limit = scenario.expect.writeOutage;
  return injections.flatMap((injection) => {
    const fromMs = proxies.includes(injection.node) ? findRestartMs(injection) : undefined;
    if (fromMs === undefined) return [];
    const toMs = (injection.healed?.t ?? fromMs) + START_MS + router.noticeMs(config);
    const writes = misroutes.writes.filter(({ t }) => t >= fromMs && t <= toMs);
    const ms = findMax(writes.map(({ t }) => t)) - findMin(writes.map(({ startMs }) => startMs));
    const isShort = typeof limit === 'string' ? limit !== 'none' : limit.holds(ms);
    return writes.length > 0 && isShort ? [{ writes, ms }] : [];
  });
}

/** A pass would otherwise hide these misroutes. */
export function describeEarlyMisroutes(analysis: Analysis): string | undefined {
  const early = findEarlyMisroutes(analysis);
  if (!early) return undefined;
  const sessions = plural(early.writes.length, 'write session');
  return `While a proxy started, ${sessions} reached a replica within ${formatDuration(early.ms)}.`;
}

/** From when on the program that a fault has ended can run again. Undefined for a fault that ends none. */
function findRestartMs({ step, beganMs, healing }: Injection): number | undefined {
  const effect = step ? faultOf(step).effect?.(step) : undefined;
  const kind = effect?.kind === 'signal' ? `signal ${effect.signal}` : (effect?.kind ?? '');
  if (['power-off', 'stop', 'signal keep-down'].includes(kind)) return healing?.t;
  return ['restart', 'signal kill', 'signal terminate'].includes(kind) ? beganMs : undefined;
}
