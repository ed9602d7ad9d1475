import { isDcs } from '../../../cluster/components/dcs-models.js';
import { hazardFor } from '../../hazards/hazards.js';
import { faultOf, traitsOf } from '../../../scenario/faults/registry.js';
import type { Write } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { configurationOfRun } from '../cluster/configuration.js';
import { isOpenEnded, type Injection } from '../events/injections.js';
import type { Outage } from './outage.js';
import { promisesOf, type Configuration } from '../../hazards/promises.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { isProxyOf, routeOf } from '../../../history/route.js';

/** Where nothing needs to fail over. A demotion costs more; a busy machine less. */
const PAUSE_MS = 2000;
/** A stall of this length counts as its hazard. */
const STALL_MS = 5000;

/** A part of an outage in which no fault began or ended, and that is longer than the configuration promises. */
export interface Breach extends Interval {
  outage: Outage<Write>;
  limitMs: number;
  /** The limit is that of a failover. */
  isOfFailover?: true;
  /** The nodes that faults had hit since the cluster was last whole. */
  touched: string[];
  hazard?: string;
}

type Seen = Pick<Analysis, 'facts' | 'scenario' | 'injections' | 'outage'>;

/** The worst breach of the run, and one of a known hazard only if there is no other. */
export function worstBreach(seen: Seen): Breach | undefined {
  const configuration = configurationOfRun(seen);
  if (!configuration) return undefined;
  const changesMs = seen.injections.flatMap((one) => [
    one.beganMs,
    isOpenEnded(one) ? Infinity : (one.healed?.t ?? Infinity),
  ]);
  const breaches = seen.outage.all.flatMap((outage) => {
    const inside = changesMs.filter((ms) => ms > outage.fromMs && ms < outage.toMs).sort((a, b) => a - b);
    return [outage.fromMs, ...inside].flatMap((fromMs, index): Breach[] => {
      const part = { fromMs, toMs: inside[index] ?? outage.toMs };
      const hits = hitsAt(fromMs, seen);
      const promise = promiseOf(part, hits, configuration, seen);
      const touched = [...new Set(hits.map(({ node }) => node))];
      return durationOf(part) > promise.limitMs ? [{ ...part, ...promise, outage, touched }] : [];
    });
  });
  const rank = (breach: Breach): number => (breach.hazard ? -1 / durationOf(breach) : durationOf(breach));
  return breaches.sort((a, b) => rank(b) - rank(a))[0];
}

/** The injections that began until then, and of which the cluster has not been seen to recover. */
function hitsAt(ms: number, { injections, facts }: Seen): Injection[] {
  const whole = facts.waits.findLast(({ what, reached, t }) => what === 'recovered' && reached && t <= ms);
  return injections.filter((one) => one.beganMs <= ms && (one.healed?.t ?? Infinity) > (whole?.t ?? -Infinity));
}

function promiseOf(
  part: Interval,
  hits: readonly Injection[],
  configuration: Configuration,
  { facts }: Seen,
): Pick<Breach, 'limitMs' | 'isOfFailover' | 'hazard'> {
  const promises = promisesOf(configuration);
  const { patroni, nodes, dcsMembers = 0 } = configuration;
  const roleOf = ({ node }: Injection): string => facts.start?.nodes.find(({ name }) => name === node)?.role ?? '';
  const harmful = hits.filter((hit) => roleOf(hit) !== 'patroni' || !isHarmless(hit, configuration));
  const ofPostgres = harmful.filter((hit) => roleOf(hit) === 'patroni');
  const ofDcs = harmful.filter((hit) => isDcs(roleOf(hit)));
  const count = (some: readonly Injection[]): number => new Set(some.map(({ node }) => node)).size;
  const spare = promises.writesWithoutNode ? Math.max(1, Math.floor((nodes.length - 1) / 2)) : 0;
  const hasMajorities =
    count(ofPostgres) <= Math.min(spare, nodes.length - 1) &&
    (ofDcs.length === 0 || count(ofDcs) < dcsMembers / 2 || (promises.writesWithoutDcs && ofPostgres.length === 0));
  // Where each host has a proxy, clients go on to the next of their list.
  const route = routeOf(facts.config);
  const ofList = harmful.filter(({ node, beside }) => beside !== undefined && isProxyOf(node, route));
  const spared = count(ofList) <= (route.standbys?.length ?? 0) ? ofList : [];
  if (!hasMajorities || harmful.length > ofPostgres.length + ofDcs.length + spared.length) return { limitMs: Infinity };

  const hasLed = ({ node, beganMs }: Injection): boolean =>
    facts.leaderKeys.findLast(({ t, holder }) => t <= beganMs && holder !== undefined)?.holder === node ||
    facts.leaderKeys.some(({ t, holder }) => t > beganMs && t < part.toMs && holder === node);
  const needed = ofPostgres.filter((hit) => patroni.synchronousMode || hasLed(hit));
  const outlastsDcs = promises.outlastsDcsElection || (promises.writesWithoutDcs && ofPostgres.length === 0);
  if (needed.length + spared.length === 0 && (ofDcs.length === 0 || outlastsDcs)) return { limitMs: PAUSE_MS };
  if (needed.some(({ node }) => node === promises.leaderWithoutSuccessor?.name)) return { limitMs: Infinity };
  const sick = needed.find((hit) => (hit.healed?.t ?? Infinity) > part.fromMs && !isSeenByPatroni(hit, configuration));
  if (!sick?.step) return { limitMs: configuration.promisedMs ?? Infinity, isOfFailover: true };
  const hazard = hasLed(sick) ? (hazardFor('outage', traitsOf(sick.step).hazard) ?? 'sick-leader') : 'sick-standby';
  return { limitMs: STALL_MS, hazard };
}

/** An operation that takes nothing away, such as a reload. */
function isHarmless({ step }: Injection, { patroni }: Configuration): boolean {
  if (step === null || faultOf(step).breaks !== 'operation') return false;
  const { nodeSilent, stopsFailover, failureMode } = traitsOf(step);
  return !nodeSilent && !stopsFailover && failureMode(patroni) === null;
}

/** Whether Patroni replaces or restarts a node with that fault within ttl. */
function isSeenByPatroni({ step }: Injection, { patroni }: Configuration): boolean {
  if (step === null) return true;
  const { failureMode, healable } = traitsOf(step);
  const mode = failureMode(patroni);
  return mode === null ? !healable : mode !== 'crash-unstartable';
}
