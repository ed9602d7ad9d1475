import { describeStep } from '../../../history/step-stage.js';
import { describeFault } from '../../measure/describe-fault.js';
import type { RunResult } from '../../explain/run-result.js';
import { duration } from '../format.js';
import { lostCell, outageCell, rejoinCell, staleCell, type Cell } from './cells.js';
import type { Check } from '../../checks/result.js';

/** What a run expected of one thing, and what it measured. */
export interface ChecklistItem {
  label: string;
  expected: string;
  measured: Cell;
}

/** The checks that a row shows even if they pass. Without `measure`, it has the check's own words. */
const SHOWN: readonly { name: string; label: string; measure?: (result: RunResult) => Cell }[] = [
  { name: 'leader', label: 'leader' },
  { name: 'write-outage', label: 'outage', measure: outageCell },
  { name: 'lost-writes', label: 'lost', measure: lostCell },
  { name: 'stale-writes', label: 'stale', measure: staleCell },
  { name: 'read-only', label: 'read-only' },
  { name: 'rejoin', label: 'rejoin', measure: rejoinCell },
  { name: 'convergence', label: 'at the end' },
];

/** The main checks of a run, and each other one that failed. */
export function listItems(result: RunResult): ChecklistItem[] {
  const main = SHOWN.flatMap(({ name, label, measure }) => {
    const check = result.checks.find((one) => one.name === name);
    return check ? makeItem(label, check, measure?.(result)) : [];
  });
  const others = result.checks.filter(
    ({ name, verdict }) => verdict === 'fail' && !SHOWN.some((one) => one.name === name),
  );
  return [...main, ...others.map((check) => makeItem(check.name, check))];
}

function makeItem(label: string, { expected, measured, verdict }: Check, cell?: Cell): ChecklistItem {
  const shown = cell ?? { value: measured, note: '', state: verdict === 'pass' ? '' : 'warn' };
  return { label, expected, measured: verdict === 'fail' ? { ...shown, state: 'bad' } : shown };
}

const MOST_ACTIONS = 4;

/** The faults that took effect and the other steps, in their order: "kill on etcd1, etcd2, healed after 30.1 s". */
export function describeActions({ faults, steps = [] }: RunResult): string {
  const effective = faults.filter(({ effectiveAtMs, beside }) => effectiveAtMs !== null && beside === undefined);
  const kinds = Map.groupBy(effective, (fault) => `${describeFault(fault)} ${fault.target}`);
  const ofFaults = [...kinds.values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const atMs = first.effectiveAtMs ?? 0;
    const nodes = [...new Set(same.map(({ node }) => node))].join(', ');
    const heal = typeof first.healingAtMs === 'number' ? `, healed after ${duration(first.healingAtMs - atMs)}` : '';
    return { atMs, text: `${describeFault(first)} on ${nodes}${heal}` };
  });
  const ofSteps = steps.map((step) => ({ atMs: step.beganAtMs, text: describeStep(step) }));
  const texts = [...ofFaults, ...ofSteps].sort((a, b) => a.atMs - b.atMs).map(({ text }) => text);
  const more = texts.length > MOST_ACTIONS ? [`${texts.length - MOST_ACTIONS} more`] : [];
  return [...texts.slice(0, MOST_ACTIONS), ...more].join('; ');
}
