import type { DurationRange } from '../../core/units.js';
import { isCutMeasured } from '../../verdict/measure/failover/harmless-cut.js';
import { MEASURES, type Cell, type Measure, type Round, type Total } from './campaign.js';
import type { Sample } from './stats/compare.js';
import { isUnended } from './round.js';

/** The values of a measure (ms) in the rounds that count, in the order of the rounds. */
export function valuesOf(cell: Pick<Cell, 'rounds'>, measure: Measure): number[] {
  return listSamples(cell, measure).map(({ value }) => value);
}

/** The same values. Rounds with one key had their fault at the same point of the HA loop. */
export function listSamples({ rounds }: Pick<Cell, 'rounds'>, measure: Measure): Sample[] {
  return rounds.flatMap((round) => {
    const found = round.leftOut === null ? measured(round, measure) : null;
    if (!found) return [];
    const { measuredMs: value, isLowerBound } = found;
    return [{ key: `${round.seed} ${round.loopShare}`, value, ...(isLowerBound && { isLowerBound }) }];
  });
}

/** The main outage is all of the downtime, unless a round had several. */
export function chooseTotal(cells: readonly Pick<Cell, 'rounds'>[]): Total {
  const counted = cells.flatMap(({ rounds }) => rounds).filter(({ leftOut }) => leftOut === null);
  if (counted.some(({ harmlessCut }) => harmlessCut)) return 'harmlessCut';
  return counted.some(({ writeOutages }) => (writeOutages?.count ?? 0) > 1) ? 'downtime' : 'writeOutage';
}

/** The measures that say something of their own about these cells. */
export function listMeasures(cells: readonly Pick<Cell, 'rounds'>[]): Measure[] {
  const total = chooseTotal(cells);
  // The outages of such a round are as long as its cuts.
  if (total === 'harmlessCut') return [total];
  return MEASURES.filter((measure) => measure !== 'downtime' || total === 'downtime');
}

export interface Measured {
  measuredMs: number;
  predicted?: DurationRange | null;
  /** The outage did not end by itself. */
  isLowerBound?: true;
}

/** One measure of a round; null where it was not measured. */
export function measured(round: Round, measure: Measure): Measured | null {
  if (measure === 'harmlessCut') {
    const cut = round.harmlessCut;
    if (!cut || !isCutMeasured(cut)) return null;
    return { measuredMs: cut.longestMs ?? 0 };
  }
  const isOpen = isUnended(round);
  // Our heal has ended one of the phases of such an outage.
  if (measure !== 'writeOutage' && measure !== 'downtime')
    return isOpen && measure !== 'rejoin' ? null : (round.phases[measure] ?? null);
  const { writeOutageMs, writeOutages } = round;
  const mainMs = writeOutageMs ?? (isOpen ? writeOutages?.longestMs : undefined);
  if (mainMs === undefined) return null;
  return {
    // An older campaign has only the main outage.
    measuredMs: measure === 'writeOutage' ? mainMs : (writeOutages?.totalMs ?? mainMs),
    predicted: measure === 'writeOutage' ? round.writeOutagePredicted : null,
    ...(isOpen && { isLowerBound: true }),
  };
}

/** The figure that stands for a cell in tables and charts. */
export function chooseMain(cells: readonly Pick<Cell, 'rounds'>[]): 'writeOutage' | 'harmlessCut' {
  return chooseTotal(cells) === 'harmlessCut' ? 'harmlessCut' : 'writeOutage';
}
