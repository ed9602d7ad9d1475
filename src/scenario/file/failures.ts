import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { AcceptanceEntry } from './acceptance-schema.js';
import { scenarioFiles } from './files.js';
import { scenarioSchema, type Scenario } from './schema.js';

/** A built-in scenario that is on the list of failures, as its file has it. */
export type ListedFailure = Scenario & { acceptance: AcceptanceEntry; file: string };

let failures: readonly ListedFailure[] | undefined;

/** Returns the list that `audit`, `drill` and `run --tag acceptance` run, the mildest first. */
export function listFailures(): readonly ListedFailure[] {
  failures ??= [...scenarioFiles().values()]
    .flatMap((file): ListedFailure[] => {
      const text = readFileSync(file, 'utf8');
      // Parsing all scenarios would take longer than an audit of files does.
      const scenario = /^acceptance:/m.test(text) ? scenarioSchema.parse(parse(text)) : undefined;
      return scenario?.acceptance ? [{ ...scenario, acceptance: scenario.acceptance, file }] : [];
    })
    .toSorted((a, b) => a.acceptance.order - b.acceptance.order);
  return failures;
}
