import type { Input } from '../../deployment/input/input.js';
import type { FileDifferences } from '../../scenario/file/files-say.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Warning } from '../rule.js';
import { markAccepted } from '../weigh/acceptances.js';
import { standardOf, warningsOf } from '../weigh/configuration.js';
import type { Failure } from '../weigh/failure.js';
import { markAgreed, weighUnknowns } from '../weigh/few-values.js';
import type { ObjectiveName, Standard } from '../weigh/standard.js';
import { classifyFailure } from './classify-failure.js';

/** What a run asks: whether this configuration meets these limits in this failure. */
export interface Question {
  scenario: Scenario;
  input: Input;
  standard: Standard;
  failure: Failure;
  warnings: readonly Warning[];
  /** The objectives that a pass of the run would claim to be met. */
  asked: readonly ObjectiveName[];
  /** The RTO that the fixed files meet, where they still miss the user's. */
  reachableRtoMs?: number | undefined;
  differences?: FileDifferences | undefined;
}

/** Applies the rules to the user's cluster as an audit does, for the one failure of the scenario. */
export async function formQuestion(scenario: Scenario, input: Input): Promise<Question> {
  const { rtoMs, rpoMs } = scenario.userOptions ?? {};
  const objectives = { rtoMs, rpoMs };
  const standard = await standardOf(input, objectives);
  const listFailures = (one: Standard): Failure[] => [classifyFailure(scenario, one)];
  const { warnings, alternatives } = await weighUnknowns(
    input,
    objectives,
    await warningsOf(input, objectives),
    listFailures,
  );
  return {
    scenario,
    input,
    standard: { ...standard, untested: markAgreed(standard.untested ?? [], alternatives), alternatives },
    failure: classifyFailure(scenario, standard),
    warnings: markAccepted(warnings, input.accepted),
    asked: listAsked(scenario),
  };
}

/** A built-in scenario always claims a cluster that recovers. The user's own scenario claims only what it says. */
function listAsked({ isBuiltIn, userOptions }: Scenario): ObjectiveName[] {
  const asked: ObjectiveName[] = isBuiltIn ? ['one-primary', 'integrity'] : [];
  if (isBuiltIn || userOptions?.rtoMs !== undefined) asked.push('rto');
  if (userOptions?.rpoMs !== undefined) asked.push('rpo');
  return asked;
}
