import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../core/random.js';
import { parseDuration } from '../../core/units.js';
import { shrink, type Shrinking } from './shrink.js';
import { withFewerSteps, withShorterSteps } from './smaller.js';
import { faultsIn, type Written, type WrittenStep } from './written.js';

const scenarioOf = (steps: WrittenStep[]): Written => ({
  name: 'made-up',
  title: 'Made up',
  steps,
  expect: { leader: 'any', writeOutage: 'any' },
});
const kills = (count: number) =>
  scenarioOf([
    ...Array.from({ length: count }, (_none, index) => ({ fault: 'kill', target: `node${index}`, hold: '16s' })),
    { heal: 'all' },
  ]);
const holdOf = (step: WrittenStep) => parseDuration((step['hold'] as string | undefined) ?? '0s') ?? 0;
const summaryOf = ({ steps }: Written) => steps.flatMap(faultsIn).map((step) => [step['target'], holdOf(step)]);

/** Fails at that rate while it has all the culprits, each held for at least its time. */
function oracle(culprits: Map<string, number>, rate: number, seed: number, more: Partial<Shrinking<Written>> = {}) {
  const random = seededRandom(seed);
  const fails = ({ steps }: Written) =>
    [...culprits].every(([target, ms]) => steps.some((step) => step['target'] === target && holdOf(step) >= ms));
  const how: Shrinking<Written> = {
    phases: [withFewerSteps, withShorterSteps],
    keyOf: ({ steps }) => JSON.stringify(steps),
    run: (attempts) => Promise.resolve(attempts.map(({ candidate }) => fails(candidate) && random() < rate)),
    width: 3,
    hasTimeFor: () => true,
    ...more,
  };
  return { how, fails };
}

describe('shrinking', () => {
  it('finds the fewest and shortest steps for a failure that always shows', async () => {
    const cases = fc.integer({ min: 1, max: 8 }).chain((count) =>
      fc.record({
        count: fc.constant(count),
        culprits: fc.uniqueArray(fc.tuple(fc.nat(count - 1), fc.constantFrom(0, 1000, 4000, 16_000)), {
          minLength: 1,
          maxLength: 3,
          selector: ([place]) => place,
        }),
        width: fc.integer({ min: 1, max: 4 }),
      }),
    );
    const property = fc.property(cases, async ({ count, culprits, width }) => {
      const named = culprits.toSorted(([a], [b]) => a - b).map(([place, ms]) => [`node${place}`, ms] as const);
      const { smallest, tally, end } = await shrink(kills(count), oracle(new Map(named), 1, 1, { width }).how);
      expect(summaryOf(smallest)).toEqual(named);
      expect([end, tally.passed, tally.failed >= 5]).toEqual(['minimal', 0, true]);
    });
    await fc.assert(property, { numRuns: 100, seed: 57 });
  });

  it('mostly finds them for a race, and never drops a step that is needed', async () => {
    const culprits = new Map([
      ['node1', 0],
      ['node4', 0],
    ]);
    const results = await Promise.all(
      Array.from({ length: 100 }, async (_none, seed) => {
        const { how, fails } = oracle(culprits, 0.4, seed);
        const { smallest } = await shrink(kills(6), how);
        expect(fails(smallest)).toBe(true);
        return summaryOf(smallest).length;
      }),
    );
    expect(results.filter((faults) => faults === 2).length).toBeGreaterThan(85);
  });

  it('gives up on a failure that does not come again', async () => {
    const { smallest, tally, end } = await shrink(kills(3), oracle(new Map(), 0, 1).how);
    expect([smallest, tally, end]).toEqual([kills(3), { failed: 0, passed: 9 }, 'not-reproduced']);
  });

  it('takes a run that could not tell for no failure, and ends all the same', async () => {
    const run: Shrinking<Written>['run'] = (attempts) =>
      Promise.resolve(attempts.map(({ candidate }) => (summaryOf(candidate).length === 3 ? true : null)));
    const { smallest, end } = await shrink(kills(3), oracle(new Map(), 1, 1, { run }).how);
    expect([summaryOf(smallest).length, end]).toEqual([3, 'undecided']);
  });

  it('ends with what it has when the time is up', async () => {
    let calls = 0;
    const { how } = oracle(new Map([['node0', 1000]]), 1, 1, { hasTimeFor: (more) => calls + more <= 3 });
    const { smallest, end } = await shrink(kills(4), { ...how, run: (attempts) => (calls++, how.run(attempts)) });
    expect([summaryOf(smallest), end, calls]).toEqual([[['node0', 16_000]], 'out-of-time', 3]);
  });
});

describe('fewer steps', () => {
  const stepsOf = (steps: WrittenStep[]) => withFewerSteps(scenarioOf(steps)).map((one) => one.steps);
  const slow = { fault: 'bandwidth', target: 'any-replica', id: 'slow', seed: 7 };
  const wipe = { fault: 'wipe', target: 'step slow', id: 'wipe', seed: 8 };
  const stop = { fault: 'stop', target: { step: 'slow' } };

  it('hands the node of a removed step on to the steps that name it', () => {
    expect(stepsOf([slow, wipe, stop])).toContainEqual([
      { ...wipe, target: 'any-replica', seed: 7 },
      { ...stop, target: { step: 'wipe' } },
    ]);
  });

  it('removes a heal with its fault, and a fault with the wait that found its node', () => {
    const found = { waitForLog: 'promoted', id: 'new' };
    const steps = [slow, { heal: 'slow' }, found, { fault: 'kill', target: { step: 'new' } }, { heal: 'all' }];
    expect(stepsOf(steps)).toContainEqual(steps.slice(2));
    expect(stepsOf(steps)).toContainEqual(steps.slice(0, 2));
  });

  it('opens a parallel, and tries fewer rounds', () => {
    const [a, b] = [
      { fault: 'kill', target: 'leader' },
      { fault: 'pause', target: 'dcs-leader' },
    ];
    expect(stepsOf([{ parallel: [a, b] }])).toEqual(expect.arrayContaining([[a], [b]]));
    expect(withFewerSteps({ ...scenarioOf([]), rounds: 12 }).map(({ rounds }) => rounds)).toEqual([1, 6]);
  });
});
