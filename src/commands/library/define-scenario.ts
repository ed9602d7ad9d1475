import { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import { scenarioSchema, type ScenarioInput } from '../../scenario/file/schema.js';
import type { SpelledScenario } from './spelling.js';

/**
 * A scenario in TypeScript. The compiler checks it, and this call checks its form again. `runScenario` checks targets
 * and settings against the stack before it starts anything.
 * @throws UsageError `SCENARIO_INVALID` with all that is wrong with its form.
 */
export function defineScenario<
  const S extends ScenarioInput,
  Time extends string = string,
  Word extends string = string,
  Target extends string = string,
  Bound extends string = string,
>(scenario: S & SpelledScenario<Time, Word, Target, Bound>): S {
  const { error } = scenarioSchema.safeParse(scenario);
  if (!error) return scenario;
  const isPath = typeof scenario.stack === 'string';
  const hint = isPath ? '\nA stack file is an option of the run: scenarioTest(scenario, { stack: FILE })' : '';
  throw new UsageError(`scenario ${scenario.name}:\n${z.prettifyError(error)}${hint}`, {
    code: 'SCENARIO_INVALID',
    cause: error,
  });
}
