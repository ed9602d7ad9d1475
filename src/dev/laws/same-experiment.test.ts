import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { resolveChoices } from '../../commands/request/choices.js';
import { listFailures } from '../../scenario/file/failures.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { law } from './law.js';

const SETUPS = fileURLToPath(new URL('../../../scenarios/tests/ordinary/setups/', import.meta.url));

/** The limits, what the rules say about them, and how long the run waits for a failover. */
const OF_LIMITS = ['rtoMs', 'rpoMs', 'filesSay', 'failoverTimeout'];
/** The length of a fault, and the note that it was changed. */
const OF_LENGTH = ['hold', 'adapted'];

function omitLimitsAndLengths(scenario: Scenario): unknown {
  const omitted = [...OF_LIMITS, ...OF_LENGTH];
  return JSON.parse(JSON.stringify(scenario, (key, value: unknown) => (omitted.includes(key) ? undefined : value)));
}

const failures = listFailures();
const cases = fc.record({
  setup: fc.constantFrom(...readdirSync(SETUPS)),
  failure: fc.constantFrom(...failures.map(({ name }) => name)),
  limits: fc.constantFrom<object>({ rtoMs: 5000 }, { rtoMs: 45_000, rpoMs: 0 }, { rtoMs: 600_000 }, { rpoMs: 5000 }),
});
const examples = ['leader-kill', 'replica-kill'].map((failure) => ({
  setup: 'swarm-placement',
  failure,
  limits: { rtoMs: 45_000 },
}));

law(
  'a limit changes nothing of a failure but its length',
  { of: cases, count: 12, examples },
  async ({ setup, failure, limits }) => {
    const { file = '' } = failures.find(({ name }) => name === failure) ?? {};
    const plain = await resolveChoices({ config: [SETUPS + setup] });
    const leftOut = plain.userStack && (await plain.listLeftOut?.(plain.userStack));
    fc.pre(!leftOut?.has(failure));
    const limited = await resolveChoices({ config: [SETUPS + setup], ...limits });
    const [asked, unasked] = [await loadToRun(file, limited), await loadToRun(file, plain)];
    expect(omitLimitsAndLengths(asked)).toEqual(omitLimitsAndLengths(unasked));
  },
);
