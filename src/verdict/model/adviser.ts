import type { EffectiveConfig } from '../../history/events.js';
import type { Configuration } from '../hazards/promises.js';
import { listShares, sumTerms, type Term } from './terms.js';
import { listChanges, listPatroniChanges, type TimedCluster, type TimerChange } from './timer-changes.js';

/**
 * The one adviser on timers. A run gives it the timers of its records, and a rule those of the estimate. It repeats
 * their sum for each set of changes. A change that shortens none of these timers only costs, so it is never chosen.
 */

/** The worst case of one outage, as a sum. */
export interface TimedOutage {
  terms: readonly Term[];
  /** The settings of its route. */
  config: EffectiveConfig;
  /** The part that is no timer, and that no change shortens. */
  restMs: number;
}

/** A configuration with what its estimates follow from: the timers of each failure, and the settings that decide them. */
export interface TimedConfiguration extends Configuration {
  timed?: (Pick<TimedCluster, 'config' | 'dcs'> & { failures: readonly (readonly Term[])[] }) | undefined;
}

export interface TimerAdvice {
  /** Empty if the timers meet the limit, or if none can be shortened. */
  changes: TimerChange[];
  /** The longest worst case after them. */
  worstMs: number;
  /** The timers of which that consists, the longest first. */
  remaining: { of: string; ms: number }[];
  isEnough: boolean;
}

/** The cluster's own work varies from run to run, so a fix leaves this much of the limit free if it can. */
const MARGIN_MS = 1000;
/** Where the limit is out of reach, no change is worth making for less. */
const LEAST_GAIN_MS = 500;

/** Returns the least costly changes with which all outages meet the limit, or else those that come closest. */
export function adviseOnTimers(outages: readonly TimedOutage[], limitMs: number, cluster: TimedCluster): TimerAdvice {
  const others = listChanges(cluster);
  const shortens = (change: TimerChange): boolean =>
    outages.some((one) => findWorstMs(applyChanges(one, [change])) < findWorstMs(one));
  // Without it, a lost standby costs more than the sum of the timers: see endSenderSooner.
  const needed = others.filter((change) => change.name === 'sender' && shortens(change));
  const sets = listSubsets(others)
    .flatMap((some) => [some, ...listPatroniChanges(cluster, some).map((one) => [...some, one])])
    .filter((changes) => changes.length === 0 || needed.length === 0 || changes.some((one) => needed.includes(one)))
    .map((changes) => ({ changes, lengthsMs: outages.map((one) => findWorstMs(applyChanges(one, changes))) }))
    .sort((a, b) => sumPrices(a.changes) - sumPrices(b.changes));
  const findExcessMs = ({ lengthsMs }: (typeof sets)[number], mostMs: number): number =>
    lengthsMs.reduce((sum, ms) => sum + Math.max(0, ms - mostMs), 0);
  const findClosest = (mostMs: number, among: typeof sets) => {
    const leastMs = Math.min(...among.map((one) => findExcessMs(one, mostMs)));
    return among.find((one) => findExcessMs(one, mostMs) <= (leastMs > 0 ? leastMs + LEAST_GAIN_MS : 0));
  };
  const enough = sets.filter((one) => findExcessMs(one, limitMs) === 0);
  const chosen =
    enough[0]?.changes.length === 0 ? enough[0] : findClosest(limitMs - MARGIN_MS, enough.length > 0 ? enough : sets);
  const { changes = [] } = chosen ?? {};
  const [longest] = outages.map((one) => applyChanges(one, changes)).sort((a, b) => findWorstMs(b) - findWorstMs(a));
  return {
    changes,
    worstMs: longest ? findWorstMs(longest) : 0,
    remaining: longest ? listRemaining(longest) : [],
    isEnough: enough.length > 0,
  };
}

export function findWorstMs({ terms, config, restMs }: TimedOutage): number {
  // The rest lengthens the failover, and not a wait that runs beside it.
  const rest: Term = { name: 'rest', of: '', phase: 'client', settings: [], longestMs: () => restMs };
  return Math.max(0, sumTerms([rest, ...terms], config));
}

/** The least RTO in whole seconds that leaves the margin free. */
export function roundUpRtoMs(worstMs: number): number {
  return 1000 * Math.ceil((worstMs + MARGIN_MS) / 1000);
}

function applyChanges(outage: TimedOutage, changes: readonly TimerChange[]): TimedOutage {
  return { ...outage, config: changes.reduce((config, { apply }) => apply(config), outage.config) };
}

function listSubsets<Item>(items: readonly Item[]): Item[][] {
  return items.reduce<Item[][]>((all, item) => [...all, ...all.map((some) => [...some, item])], [[]]);
}

function sumPrices(changes: readonly TimerChange[]): number {
  return changes.reduce((sum, { price }) => sum + price, 0);
}

function listRemaining({ terms, config }: TimedOutage): TimerAdvice['remaining'] {
  return listShares(terms, ({ longestMs }) => longestMs(config))
    .flatMap(([{ of }, ms]) => (ms > 0 ? { of, ms } : []))
    .sort((a, b) => b.ms - a.ms);
}
