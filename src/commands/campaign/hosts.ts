import { describeSpeed } from '../../core/machine-speed.js';
import { plural } from '../../core/units.js';
import { listOtherAttempts } from './load-delay.js';
import { countsForRoutes } from './route-analysis.js';
import { formatChange, formatInterval } from './format-measures.js';
import { valuesOf } from './measures.js';
import { excludesZero } from './stats/quantile.js';
import { shiftOf, type Shift } from './stats/shift.js';
import type { CampaignResult, Cell, HostFacts } from './campaign.js';
import { markIncomparableRounds } from './comparable-rounds.js';

/** One of several hosts that ran the rounds, against all others. */
export interface HostComparison {
  host: string;
  rounds: number;
  /** How much longer writes were down there; null where nothing was measured on both sides. */
  shift: Shift | null;
  /** It differs too much: its rounds are not in the distributions. */
  isLeftOut: boolean;
  /** Absent where it did not measure itself. */
  facts?: HostFacts | undefined;
  /** The combinations of a matrix that others have measured, and it has not. */
  unmeasured: string[];
  sentence: string;
}

/** Hosts further apart than this do not measure the same thing. */
const MOST_APART_MS = 500;

/**
 * Compares each host with the others, within each cell and by the baseline rounds that all of them ran. Of hosts that
 * differ, the one furthest from the rest is left out, then the next; of two, the one with fewer rounds. Empty where a
 * single host ran everything.
 */
export function compareHosts(cells: readonly Cell[]): HostComparison[] {
  const names = [...new Set(cells.flatMap(({ rounds }) => rounds.flatMap(({ host }) => host ?? [])))].sort();
  if (names.length < 2) return [];
  const known = factsIn(cells);
  const left = new Map<string, Shift>();
  for (;;) {
    const pool = names.filter((name) => !left.has(name));
    const apart = pool
      .map((host) => ({ host, shift: shiftAgainst(host, pool, cells, known), rounds: roundsOn(host, cells) }))
      .filter(({ shift }) => isApart(shift))
      .sort((a, b) => Math.abs(b.shift?.estimate ?? 0) - Math.abs(a.shift?.estimate ?? 0) || a.rounds - b.rounds);
    const [furthest] = apart;
    if (!furthest?.shift) break;
    left.set(furthest.host, furthest.shift);
  }
  return names.map((host) => {
    const pool = names.filter((name) => name === host || !left.has(name));
    const shift = left.get(host) ?? shiftAgainst(host, pool, cells, known);
    const [rounds, isLeftOut, facts] = [roundsOn(host, cells), left.has(host), known.get(host)];
    const comparison = { host, rounds, shift, isLeftOut, facts, unmeasured: unmeasuredOn(host, names, cells) };
    return { ...comparison, sentence: sentenceOf(comparison) };
  });
}

/** The cells as the distributions see them: rounds of hosts that were left out do not count. */
export function withoutOddHosts(cells: readonly Cell[], hosts: readonly HostComparison[]): Cell[] {
  const odd = new Set(hosts.filter(({ isLeftOut }) => isLeftOut).map(({ host }) => host));
  if (odd.size === 0) return [...cells];
  return cells.map((cell) => ({
    ...cell,
    rounds: cell.rounds.map((round) =>
      odd.has(round.host ?? '')
        ? { ...round, leftOut: countsForRoutes(round) ? `${round.host ?? ''} differs` : round.leftOut }
        : round,
    ),
  }));
}

/** A result whose rounds are left out where the statistics left them out, for reports. */
export function asCounted(result: CampaignResult): CampaignResult {
  return { ...result, cells: withoutOddHosts(markIncomparableRounds(result), result.hosts) };
}

/** The time of machines that a campaign took, in ms: of its rounds, and of those by which hosts measured themselves. */
export function machineTimeOf(cells: readonly Cell[]): number {
  const rounds = cells
    .flatMap((cell) => cell.rounds)
    .flatMap((round) => [round, ...listOtherAttempts(round)])
    .map(({ durationMs }) => durationMs);
  const baselines = [...factsIn(cells).values()].map(({ baselineDurationMs = 0 }) => baselineDurationMs);
  return [...rounds, ...baselines].reduce((sum, ms) => sum + ms, 0);
}

/** What the hosts measured of themselves, by name. */
function factsIn(cells: readonly Cell[]): ReadonlyMap<string, HostFacts> {
  const all = cells.flatMap(({ rounds }) => rounds.flatMap(({ hostFacts }) => hostFacts ?? []));
  return new Map(all.map((facts) => [facts.host, facts]));
}

function shiftAgainst(
  host: string,
  pool: readonly string[],
  cells: readonly Cell[],
  known: ReadonlyMap<string, HostFacts>,
): Shift | null {
  const others = pool.filter((name) => name !== host);
  const baselineOf = (names: readonly string[]) => names.flatMap((name) => known.get(name)?.baselineMs ?? []);
  return shiftOf([
    ...cells.map((cell) => ({ before: valuesOn(cell, others), after: valuesOn(cell, [host]) })),
    { before: baselineOf(others), after: baselineOf([host]) },
  ]);
}

function unmeasuredOn(host: string, names: readonly string[], cells: readonly Cell[]): string[] {
  const found = cells.filter((cell) => valuesOn(cell, names).length > 0 && valuesOn(cell, [host]).length === 0);
  // Without a matrix the only cell has no name.
  return found.map(({ name }) => name).filter((name) => name !== '');
}

/** The write outages that count in a cell, of some hosts. */
function valuesOn({ rounds }: Cell, names: readonly string[]): number[] {
  return valuesOf({ rounds: rounds.filter(({ host }) => names.includes(host ?? '')) }, 'writeOutage');
}

/**
 * A host is left out if its estimated difference is more than 500 ms, and the 95 % interval of the difference does not
 * contain 0. The estimate alone would leave out hosts by chance: outages on one machine differ by up to a loop_wait, so
 * after a few rounds equal hosts seem to be seconds apart. With both conditions that still happens to about one of
 * twenty equal hosts, and only where outages vary that much. If the whole interval had to lie beyond 500 ms, a host
 * that is a second slower would be pooled for dozens of rounds. Too few rounds for an interval: the host stays.
 */
function isApart(shift: Shift | null): boolean {
  return shift !== null && Math.abs(shift.estimate) > MOST_APART_MS && excludesZero(shift.interval);
}

function roundsOn(host: string, cells: readonly Cell[]): number {
  return cells.flatMap(({ rounds }) => rounds).filter((round) => round.host === host).length;
}

function sentenceOf(comparison: Omit<HostComparison, 'sentence'>): string {
  const { host, rounds, shift, isLeftOut, facts, unmeasured } = comparison;
  const begin = `${host} ran ${plural(rounds, 'round')}`;
  const missing = unmeasured.length === 0 ? '' : ` Not measured there: ${unmeasured.join(', ')}.`;
  const about = facts ? `${missing} ${describeHost(facts)}.` : missing;
  if (!shift) return `${begin}; nothing to compare.${about}`;
  if (shift.interval.low === null) return `${begin}; not compared with the others.${about}`;
  const numbers = `95 % CI ${formatInterval(shift.interval)}`;
  if (!excludesZero(shift.interval)) return `${begin}; no difference from the others was found (${numbers}).${about}`;
  const end = isLeftOut ? '. Its rounds are not in the distributions' : '';
  return `${begin}, with writes down ${formatChange(shift.estimate)} than on the others (${numbers})${end}.${about}`;
}

/** "Kernel 6.8.0, Docker 29.1.0, overlay2, 4 cores, 1 % steal". */
function describeHost({ kernel, engine, storage, cores, stealShare, speed }: HostFacts): string {
  const steal = stealShare === undefined ? [] : [`${(stealShare * 100).toFixed(0)} % steal`];
  const costs = speed ? [describeSpeed(speed)] : [];
  return [`Kernel ${kernel}`, `Docker ${engine}`, storage, plural(cores, 'core'), ...steal, ...costs].join(', ');
}
