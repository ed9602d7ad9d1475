import { formatList } from '../../core/words.js';
import { quantile, quantileInterval, type ConfidenceInterval } from './stats/quantile.js';
import type { Cell, Round, RoundRoute } from './campaign.js';
import { NO_END } from './round.js';
import { plural } from '../../core/units.js';
import { wasLeftOutAsBusy } from './upgrade.js';

/** One route over the rounds of a cell. Every round saw all routes at once, so its differences are paired. */
export interface RouteDistribution {
  name: string;
  /** Rounds that count, and those of them in which writes came back by themselves. */
  rounds: number;
  back: number;
  p50Ms: number | null;
  /** Where outages that did not end by themselves leave the median unknown: the least that it can be. */
  leastP50Ms?: number;
  p50Interval: ConfidenceInterval;
  /** How much longer than on the best route of the cell: the median over the rounds. Null for the best itself. */
  behindBest: { ms: number; interval: ConfidenceInterval } | null;
  isBest: boolean;
  readOutageMs: number | null;
  /** The rounds in which reads did not come back by themselves. With any, `readOutageMs` is a lower bound. */
  unendedReads?: number;
  routingMs: number | null;
  openMs: number | null;
  addedMs: number | null;
  newSessions: number | null;
  /** In all rounds together. */
  misroutes: number;
  staleReads: number;
  stillHung: number;
}

/** Writes that never came back on the load's own route leave the round out of the distributions, but not its routes. */
export function countsForRoutes({ leftOut }: Pick<Round, 'leftOut'>): boolean {
  return leftOut === null || leftOut === NO_END || wasLeftOutAsBusy({ leftOut });
}

/** The routes of a cell, the shortest median outage first; those that never came back last. */
export function routeDistributionsOf({ rounds }: Pick<Cell, 'rounds'>): RouteDistribution[] {
  const counted = rounds.filter(countsForRoutes);
  const names = [...new Set(counted.flatMap(({ routes }) => Object.keys(routes ?? {})))];
  const all = names.map((name) => distributionOf(name, counted)).sort((a, b) => lengthOf(a) - lengthOf(b));
  const [best] = all;
  if (!best || best.p50Ms === null) return all;
  return all.map((one) => ({
    ...one,
    isBest: one === best,
    behindBest: one === best ? null : differenceOf(one.name, best.name, counted),
  }));
}

/** A sentence that names the routes on which writes stayed down in any round of any cell; none if all came back. */
export function describeRoutesDown(cells: readonly { routes?: readonly RouteDistribution[] }[]): string[] {
  const all = cells.flatMap(({ routes }) => routes ?? []);
  const down = [...Map.groupBy(all, ({ name }) => name)].flatMap(([name, own]) => {
    const rounds = own.reduce((sum, route) => sum + route.rounds, 0);
    const back = own.reduce((sum, route) => sum + route.back, 0);
    return back === rounds ? [] : [`${name} (${rounds - back} of ${plural(rounds, 'round')})`];
  });
  return down.length === 0 ? [] : [`Writes did not come back by themselves on ${formatList(down)}.`];
}

function lengthOf({ p50Ms }: RouteDistribution): number {
  return p50Ms ?? Number.MAX_VALUE;
}

function distributionOf(name: string, rounds: readonly Round[]): RouteDistribution {
  const seen = rounds.flatMap(({ routes }) => routes?.[name] ?? []);
  const values = (of: (route: RoundRoute) => number | null) => seen.flatMap((route) => of(route) ?? []);
  const median = (of: (route: RoundRoute) => number | null) => quantile(values(of), 0.5);
  const sum = (of: (route: RoundRoute) => number) => seen.reduce((total, route) => total + of(route), 0);
  const outages = seen.map(outageOf);
  const { low, high } = quantileInterval(outages, 0.5);
  const unendedReads = seen.filter(({ readOutageEnd }) => readOutageEnd !== undefined).length;
  const p50Ms = finite(quantile(outages, 0.5));
  const leastP50Ms = median(({ leastOutageMs, writeOutageMs }) => leastOutageMs ?? writeOutageMs ?? 0);
  return {
    name,
    rounds: seen.length,
    back: seen.map(outageOf).filter(Number.isFinite).length,
    p50Ms,
    ...(p50Ms === null && leastP50Ms ? { leastP50Ms } : {}),
    p50Interval: { low: finite(low), high: finite(high) },
    behindBest: null,
    isBest: false,
    readOutageMs: median(({ readOutageMs }) => readOutageMs),
    ...(unendedReads > 0 && { unendedReads }),
    routingMs: median(({ routingMs }) => routingMs),
    openMs: median(({ openMs }) => openMs),
    addedMs: median(({ addedMs }) => addedMs),
    newSessions: median(({ newSessions }) => newSessions),
    misroutes: sum(({ misroutes }) => misroutes),
    staleReads: sum(({ staleReads }) => staleReads),
    stillHung: sum(({ stillHung }) => stillHung),
  };
}

function finite(ms: number | null): number | null {
  return ms !== null && Number.isFinite(ms) ? ms : null;
}

function differenceOf(name: string, best: string, rounds: readonly Round[]): RouteDistribution['behindBest'] {
  const differences = rounds.flatMap(({ routes }) => {
    const [own, other] = [routes?.[name], routes?.[best]];
    return own && other && Number.isFinite(outageOf(other)) ? [outageOf(own) - outageOf(other)] : [];
  });
  const ms = finite(quantile(differences, 0.5));
  const { low, high } = quantileInterval(differences, 0.5);
  return ms === null ? null : { ms, interval: { low: finite(low), high: finite(high) } };
}

/** Writes that did not come back by themselves were down for longer than all others. */
function outageOf({ writeOutageMs, outageEnd }: RoundRoute): number {
  return outageEnd === undefined ? (writeOutageMs ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
}
