import { randomInt } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import * as fc from 'fast-check';
import { it } from 'vitest';

/** With this variable, each law is searched for that many seconds, by default with a fresh seed. */
const SEARCH_MS = 1000 * Number(process.env['PATRONI_CHAOS_LAW_SECONDS'] ?? 0);
const SEED = Number(process.env['PATRONI_CHAOS_LAW_SEED'] ?? (SEARCH_MS > 0 ? randomInt(2 ** 31) : 1));
/** Shrinking a violation takes far longer than a few cases do. */
const SPARE_MS = 120_000;

interface Cases<Case> {
  of: fc.Arbitrary<Case>;
  /** How many cases an ordinary test run tries. */
  count: number;
  /** Cases that once broke the law. They are tried first. */
  examples?: Case[];
}

/** Declares a test that holds a law against generated cases. */
export function law<Case>(name: string, cases: Cases<Case>, check: (one: Case) => void | Promise<void>): void {
  const examples = (cases.examples ?? []).map((one): [Case] => [one]);
  const extent =
    SEARCH_MS > 0
      ? { numRuns: Number.MAX_SAFE_INTEGER, plugins: [fc.interruptAfterTimeLimit(SEARCH_MS)] }
      : { numRuns: cases.count + examples.length };
  it(name, { timeout: SEARCH_MS + SPARE_MS }, async () => {
    let held = 0;
    const property = fc.property(cases.of, async (one) => {
      // Vitest gives up on a worker whose event loop stands still.
      await setImmediate();
      await check(one);
      held += 1;
    });
    await fc.assert(property, { seed: SEED, examples, endOnFailure: true, ...extent });
    if (SEARCH_MS > 0) process.stdout.write(`${held} cases with the seed ${SEED}: ${name}\n`);
  });
}
