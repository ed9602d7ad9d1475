import type { RunScenarioOptions } from './options.js';
import type { RunOutcome } from './outcome.js';
import { parseOptions } from './parse-options.js';
import { runRequest } from './prepare-and-run.js';
import type { SpelledName, SpelledRun, SpelledScenario } from './spelling.js';

/**
 * Runs a scenario on a real stack, from bring-up to report. A run on a test cluster that a busy machine made
 * inconclusive is repeated once, as by `patroni-chaos run`.
 * @param scenario The name of a scenario of this package (`leader-kill`), the path of a YAML file, or the scenario
 *   itself.
 * @returns The result (`result.verdict`, `result.timings` …), all events, the run's directory with its reports, and in
 *   `failure` why the run ended early, if it did. A violated expectation is a verdict, not an exception.
 * @throws ChaosError with `exitCode` 64: the scenario is wrong, the message lists all problems; 3: the run could not
 *   begin (no Docker engine, images cannot be built), with a `hint`; 130: `signal` was aborted before the run began.
 */
export async function runScenario<
  Time extends string = string,
  Word extends string = string,
  Target extends string = string,
  Bound extends string = string,
  Name extends string = string,
>(
  scenario: SpelledName<Name> | SpelledScenario<Time, Word, Target, Bound>,
  options: SpelledRun<RunScenarioOptions, Time, Word> = {},
): Promise<RunOutcome> {
  return runRequest(scenario, parseOptions(options), options);
}
