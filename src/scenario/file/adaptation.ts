import { z } from 'zod';
import type { Scenario, ScenarioInput } from './schema.js';
import { expectSchema } from './expect-schema.js';

/** Expectations as a file has them. Undefined takes one out. */
export type Expectations = { [Key in keyof ScenarioInput['expect']]?: ScenarioInput['expect'][Key] | undefined };

/** The loss that the replication mode in force allows in a failover. */
export const LOSS_BY_MODE = { sync: 0, async: 'bounded' } as const;

/** Notes a change for the report. `why` is a sentence without its full stop. */
export function noteAdaptation(scenario: Scenario, why: string, changes: readonly string[]): void {
  if (changes.length > 0) scenario.adapted = [...(scenario.adapted ?? []), { what: changes.join('; '), why }];
}

/** Gives a scenario other expectations, and notes those that differ. */
export function expectInstead(scenario: Scenario, why: string, wanted: Expectations): void {
  const before = asWritten(scenario.expect);
  scenario.expect = expectSchema.parse(asWritten({ ...before, ...wanted }));
  const after = asWritten(scenario.expect);
  const changes = Object.keys(wanted).flatMap((key) => {
    const [was, now] = [format(before[key]), format(after[key])];
    return was === now ? [] : `${key} is ${now} instead of ${was}`;
  });
  noteAdaptation(scenario, why, changes);
}

/** Also drops the keys that are undefined: some checks ask only whether a key is there. */
function asWritten(expect: object): Record<string, unknown> {
  return z.record(z.string(), z.unknown()).parse(JSON.parse(JSON.stringify(expect)));
}

function format(value: unknown): string {
  if (value === undefined) return 'unchecked';
  return JSON.stringify(value).replaceAll('"', '').replaceAll(/[:,]/g, '$& ');
}
