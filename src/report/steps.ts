import { describeStep } from '../history/step-stage.js';
import type { RunResult } from '../judge/run-result.js';
import type { StepSummary } from '../judge/events/step-summaries.js';
import { CHECK_MARK, duration, moment } from './format.js';
import { NOTHING, type Markup } from './html/escape.js';
import { panel, table } from './html/parts.js';
import { paragraph } from './terminal/text.js';

export const STEP_COLUMNS = ['at', 'step', 'took', 'outcome'];

/** A row for each step that is no fault, and each of its nodes. */
export function stepRows({ steps = [] }: RunResult): string[][] {
  return steps.map((step) => [
    moment(step.beganAtMs),
    describeStep(step),
    step.endedAtMs === null ? '–' : duration(step.endedAtMs - step.beganAtMs),
    describeOutcome(step),
  ]);
}

function describeOutcome({ outcome, undone, missed }: StepSummary): string {
  const mark = CHECK_MARK[missed === null ? (outcome === null ? 'inconclusive' : 'pass') : 'fail'];
  const parts = [outcome ?? 'not ended', undone, missed === null ? null : `expected ${missed}`];
  return `${mark} ${parts.filter((part) => part !== null).join('; ')}`;
}

/** The steps on a terminal. */
export function stepLines(result: RunResult, width: number): string[] {
  return stepRows(result).flatMap(([at, step, took, outcome = '']) => [
    ...paragraph(`${at} ${step}, ${took}`, width, 2),
    ...paragraph(outcome, width, 4),
  ]);
}

/** The steps on the page of a run. */
export function stepsPanel(result: RunResult): Markup {
  const rows = stepRows(result).map((cells) => ({ cells }));
  const columns = STEP_COLUMNS.map((title) => ({ title, number: title === 'at' || title === 'took' }));
  return rows.length === 0 ? NOTHING : panel('steps', 'Steps', table(columns, rows));
}
