import { MAX_NEW_PER_SECOND } from '../../core/connection-bounds.js';
import type { Calibrated } from './calibration.js';
import { median } from '../../core/median.js';

const INSIDE = { least: 29, of: 30 };
const MEDIAN_ERROR_MS = 25;

/** Each target of the calibration with its measured value. Fewer than 30 outages cannot meet the first. */
export function calibrationTargets(
  rows: readonly Pick<Calibrated, 'holds' | 'errorMs' | 'newPerSecond'>[],
): { isMet: boolean; text: string }[] {
  const inside = rows.filter(({ holds }) => holds).length;
  const errorMs = median(rows.map((row) => Math.abs(row.errorMs)));
  const newPerSecond = Math.max(...rows.map((row) => row.newPerSecond));
  return [
    {
      isMet: rows.length >= INSIDE.of && inside * INSIDE.of >= INSIDE.least * rows.length,
      text: `true outage inside the stated range: ${inside} of ${rows.length} (target: ${INSIDE.least} of ${INSIDE.of})`,
    },
    {
      isMet: errorMs <= MEDIAN_ERROR_MS,
      text: `median error: ${errorMs.toFixed(1)} ms (target: ≤ ${MEDIAN_ERROR_MS} ms)`,
    },
    {
      isMet: newPerSecond <= MAX_NEW_PER_SECOND,
      text: `new connections a second at one node: ${newPerSecond} (target: ≤ ${MAX_NEW_PER_SECOND})`,
    },
  ];
}
