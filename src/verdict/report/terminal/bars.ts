import type { FailoverTimings, PhaseTiming } from '../../measure/results.js';
import { phasesSeen } from '../shape/milestones-and-phases.js';
import { asPredicted, duration, PHASE_NAMES, range } from '../format.js';
import { hasRanges } from '../omit-model.js';
import { cell, cellRight, clip, columns, type Colors } from './text.js';
import type { PhaseName } from '../../model/phases.js';

const NAME = Math.max(...Object.values(PHASE_NAMES).map((name) => name.length)) + 1;
const MEASURED = 8;
/** Minimum width of a bar, in columns. */
const NARROWEST = 8;
const LEGEND = '█ measured  [··] predicted';
const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'];

/** The phases of a failover: measured and predicted duration, and a bar with the predicted range in brackets. */
export function phaseLines(
  timings: Pick<FailoverTimings, 'phases'>,
  width: number,
  c: Colors,
  healed: readonly PhaseName[] = [],
): string[] {
  const phases = phasesSeen(timings);
  if (phases.length === 0) return [];
  const isPredicted = hasRanges(timings);
  const predicted = isPredicted ? Math.max('predicted'.length, ...phases.map((phase) => columns(rangeOf(phase)))) : 0;
  const room = width - 2 - NAME - MEASURED - 2 - predicted - 2;
  const longest = Math.max(
    ...phases.map(({ measuredMs, predictedMaxMs }) => Math.max(measuredMs, predictedMaxMs ?? 0)),
  );
  const head = `  ${cell('phase', NAME)}${cellRight('measured', MEASURED)}  ${isPredicted ? cell('predicted', predicted) : ''}`;
  const lines = [c.dim(isPredicted && room >= LEGEND.length ? `${head}  ${LEGEND}` : clip(head, width).trimEnd())];
  for (const phase of phases) {
    const verdict = asPredicted(phase);
    const sign = verdict === 'longer' ? '↑' : verdict === 'shorter' ? '↓' : ' ';
    const numbers =
      `  ${cell(PHASE_NAMES[phase.name], NAME)}${cellRight(`${healed.includes(phase.name) ? '≥ ' : ''}${duration(phase.measuredMs)}`, MEASURED)}${sign} ` +
      (isPredicted ? cell(rangeOf(phase), predicted) : '');
    const bar = room >= NARROWEST ? phaseBar(phase, room, longest) : '';
    const paint = sign === ' ' ? c.cyan : c.yellow;
    lines.push(bar === '' ? clip(numbers, width).trimEnd() : `${numbers}  ${paint(bar)}`);
  }
  return lines;
}

const rangeOf = (timing: PhaseTiming) => range(timing.predictedMinMs, timing.predictedMaxMs);

/** The measured duration as blocks, with `[` and `]` at the ends of the predicted range. */
export function phaseBar(timing: PhaseTiming, room: number, longestMs: number): string {
  const scale = longestMs > 0 ? room / longestMs : 0;
  const at = (ms: number) => Math.min(room - 1, Math.max(0, Math.floor(ms * scale)));
  const filled = Math.min(room, Math.max(0, timing.measuredMs * scale));
  const cells = Array.from({ length: room }, (_, index) =>
    filled >= index + 1 ? '█' : filled > index ? (EIGHTHS[Math.max(1, Math.floor((filled - index) * 8))] ?? '█') : ' ',
  );
  const { predictedMinMs: min, predictedMaxMs: max } = timing;
  if (max !== null) {
    const from = at(min ?? 0);
    const to = at(max);
    for (let index = from; index <= to; index++) if (cells[index] === ' ') cells[index] = '·';
    // Brackets closer than one column add nothing to the numbers.
    if (to > from) {
      if (min !== null && min > 0) cells[from] = '[';
      cells[to] = ']';
    }
  }
  return cells.join('').trimEnd();
}
