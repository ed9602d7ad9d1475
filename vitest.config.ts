import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const isWhole = process.env['PATRONI_CHAOS_ALL'] !== undefined;
/** Some CIs set FORCE_COLOR. No test may depend on that. */
const setupFiles = ['scenarios/tests/support/without-colour.ts'];
const withScope = [...setupFiles, 'scenarios/tests/support/with-scope.ts'];
const CATALOGUE = 'scenarios/tests/catalogue.test.ts';
const EXCLUSIVE = ['published-bugs', 'exclusive'].map((name) => `scenarios/tests/${name}.test.ts`);
const LONG = ['swarm', 'kill-9', 'campaign-workers', 'campaign', 'slow-checks'].map(
  (name) => `scenarios/tests/${name}.test.ts`,
);
const WITHOUT_ENGINE = ['bring-up-lock', 'pacer', 'schedule', 'suite'].map((name) => `scenarios/tests/${name}.test.ts`);

/** The slowest files, which begin first. A clean checkout has no durations of earlier runs. */
const LONGEST = [
  'swarm',
  'published-bugs',
  'kill-9',
  'campaign-workers',
  'clean-up',
  'campaign',
  'infrastructure-failures',
  'heal',
  'hatest',
  'workers',
  'release-images',
];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => {
      const index = LONGEST.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
      return index < 0 ? LONGEST.length : index;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

const aroundRuns = {
  testTimeout: 900_000,
  hookTimeout: 300_000,
  setupFiles: withScope,
  // One more, and where processes start slowly a stack took a minute to come up, and did not carry its load.
  maxWorkers: availableParallelism(),
  sequence: { groupOrder: 2 },
};

/**
 * `unit` needs no Docker and takes seconds. The others run real stacks, in this order:
 * - `catalogue`: stacks are measured in parallel.
 * - `surroundings`: what happens around a run. A few files at a time, since they mostly wait and measure little.
 * - `long`: beside them, those that take minutes each. `npm test` leaves them to `npm run test:all`.
 * - `exclusive`: with no other test file at the same time. Their runs have to be conclusive.
 */
export default defineConfig({
  test: {
    retry: 0,
    globalSetup: 'scenarios/tests/support/temporary-files.ts',
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['src/**/*.test.ts', ...WITHOUT_ENGINE],
          testTimeout: 20_000,
          setupFiles,
          // A process for each of the ninety files would take twice as long as the tests themselves.
          isolate: false,
          maxWorkers: availableParallelism(),
        },
      },
      {
        test: {
          name: 'catalogue',
          include: [CATALOGUE],
          // Most of it is waiting for a free place among the parallel stacks. With one at a time, the catalogue takes
          // 40 min, and all scenarios two hours.
          testTimeout: isWhole ? 14_400_000 : 5_100_000,
          maxConcurrency: 100,
          hookTimeout: 120_000,
          setupFiles: withScope,
          fileParallelism: false,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          name: 'surroundings',
          include: ['scenarios/**/*.test.ts'],
          exclude: [CATALOGUE, ...LONG, ...EXCLUSIVE, ...WITHOUT_ENGINE],
          ...aroundRuns,
        },
      },
      { test: { name: 'long', include: LONG, ...aroundRuns } },
      {
        test: {
          name: 'exclusive',
          include: EXCLUSIVE,
          // Without the tests before it, it also builds the images of older releases.
          testTimeout: 900_000,
          // The two published bugs of `npm test` have a third of the usual load each. `test:all` takes one at a time.
          maxConcurrency: isWhole ? 1 : availableParallelism(),
          setupFiles: withScope,
          fileParallelism: false,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
