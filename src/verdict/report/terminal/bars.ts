import type { FailoverTimings } from '../../measure/results.js';
import { phasesSeen } from '../shape/milestones-and-phases.js';
import { duration, PHASE_NAMES } from '../format.js';
import { cell, cellRight, clip, type Colors } from './text.js';
import type { PhaseName } from '../../model/phases.js';

const NAME = Math.max(...Object.values(PHASE_NAMES).map((name) => name.length)) + 1;
const MEASURED = 8;
/** Minimum width of a bar, in columns. */
const NARROWEST = 8;
const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'];

/** The phases of a failover: the duration of each, and a bar. */
export function phaseLines(
  timings: Pick<FailoverTimings, 'phases'>,
  width: number,
  c: Colors,
  healed: readonly PhaseName[] = [],
): string[] {
  const phases = phasesSeen(timings);
  if (phases.length === 0) return [];
  const room = width - 2 - NAME - MEASURED - 4;
  const longestMs = Math.max(...phases.map(({ measuredMs }) => measuredMs));
  const lines = phases.map(({ name, measuredMs }) => {
    const length = `${healed.includes(name) ? '≥ ' : ''}${duration(measuredMs)}`;
    const numbers = `  ${cell(PHASE_NAMES[name], NAME)}${cellRight(length, MEASURED)}`;
    const bar = room >= NARROWEST && longestMs > 0 ? drawBar((room * measuredMs) / longestMs) : '';
    return bar === '' ? clip(numbers, width) : `${numbers}    ${c.cyan(bar)}`;
  });
  return [c.dim(clip(`  ${cell('phase', NAME)}${cellRight('measured', MEASURED)}`, width)), ...lines];
}

/** A bar of so many columns. Any remainder is at least an eighth of a block. */
function drawBar(columns: number): string {
  const rest = columns % 1;
  return '█'.repeat(Math.floor(columns)) + (rest > 0 ? (EIGHTHS[Math.max(1, Math.floor(rest * 8))] ?? '') : '');
}
