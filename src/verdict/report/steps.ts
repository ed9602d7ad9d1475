import { describeStep } from '../../history/step-stage.js';
import type { RunResult } from '../judge/run-result.js';
import type { StepSummary } from '../judge/events/step-summaries.js';
import { CHECK_MARK, duration, moment } from './format.js';
import { numbers, type Section } from './document/model.js';

/** A row for each step that is no fault, and each of its nodes. */
function stepRows({ steps = [] }: RunResult): string[][] {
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

export function stepsSection(result: RunResult): Section {
  const columns = [...numbers('at'), 'step', ...numbers('took'), 'outcome'];
  return { id: 'steps', title: 'Steps', foldedIn: ['markdown'], blocks: { columns, cells: stepRows(result) } };
}
