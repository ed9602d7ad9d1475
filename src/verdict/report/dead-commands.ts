import { formatDuration } from '../../core/units.js';
import { describeStep } from '../../history/step-stage.js';
import type { RunResult } from '../explain/run-result.js';

/**
 * One sentence for each background command that failed before its heal, where the scenario lets that pass. The run may
 * then have tested less than it was meant to.
 */
export function describeDeadCommands({ steps = [] }: Pick<RunResult, 'steps'>): string[] {
  return steps
    .filter(({ diedEarly, missed }) => diedEarly && missed === null)
    .map((step) => {
      const after = formatDuration((step.endedAtMs ?? step.beganAtMs) - step.beganAtMs);
      return `The background command ${describeStep(step)} ended after ${after}, before its heal: ${step.outcome ?? ''}`;
    });
}
