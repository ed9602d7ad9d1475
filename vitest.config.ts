import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { scenarioTable, skipReasons } from './scenarios/tests/support/reporters.js';
import { STACKS } from './scenarios/tests/support/stacks.js';
import { BUILT_FILES, useBuild } from './scenarios/tests/support/use-build.js';

const support = (...names: string[]) => names.map((name) => `scenarios/tests/support/${name}.ts`);

const UNIT = ['src/**/*.test.ts', 'scenarios/tests/{ordinary,support}/*.test.ts'];
/** The unit tests of `npm test`: the checks, the recorder with its load, the faults, and the stored ordinary clusters. */
const CORE_FOLDERS =
  '{src/{verdict/checks,history,run/observe,scenario/workload,scenario/faults},scenarios/tests/ordinary}';
const CORE = [`${CORE_FOLDERS}/**/*.test.ts`];
/** A mock does not replace a module that an earlier file has loaded, so each of these files gets its own process. */
const WITH_MOCKS = ['src/**/*.mock.test.ts'];
const QUICK = ['scenarios/tests/quick/*.test.ts'];
const REAL = ['scenarios/tests/{audit,release,subjects}/**/*.test.ts'];
const ALONE = ['scenarios/tests/**/alone/*.test.ts'];

const unit = {
  testTimeout: 20_000,
  setupFiles: support('without-colour', 'without-engine', 'quiet-commands'),
  // A process for each file would take twice as long as the tests themselves.
  isolate: false,
  // The judge's tests make many short-lived events.
  execArgv: ['--max-semi-space-size=64'],
  // After `quick`: beside two clusters, either the unit tests miss their deadlines or the runs are inconclusive.
  sequence: { groupOrder: 1 },
};
const real = { testTimeout: 900_000, hookTimeout: 300_000, setupFiles: support('without-colour', 'with-scope') };
const severalAtOnce = { ...real, maxWorkers: STACKS, sequence: { groupOrder: 2 } };
const oneAtATime = { ...real, fileParallelism: false, maxConcurrency: STACKS, sequence: { groupOrder: 3 } };

export default defineConfig(({ mode }) => {
  // `npm test` and `npm run test:unit` set this mode. They have just built dist/.
  const isQuick = mode === 'quick';
  const plugins = isQuick ? [useBuild] : [];
  return {
    test: {
      // One more worker fills the time for which some unit tests wait.
      maxWorkers: availableParallelism() + (isQuick ? 1 : 0),
      globalSetup: support('temporary-files'),
      reporters: [isQuick ? 'minimal' : 'default', skipReasons, scenarioTable],
      server: { deps: { external: [BUILT_FILES] } },
      projects: [
        { plugins, test: { ...real, name: 'quick', include: QUICK } },
        { plugins, test: { ...unit, name: 'unit-core', include: CORE, exclude: WITH_MOCKS } },
        { plugins, test: { ...unit, name: 'unit', include: UNIT, exclude: [...CORE, ...WITH_MOCKS] } },
        { test: { ...unit, name: 'unit-mock', include: WITH_MOCKS, isolate: true } },
        { test: { ...severalAtOnce, name: 'real', include: REAL, exclude: ALONE } },
        { test: { ...oneAtATime, name: 'real-alone', include: ALONE } },
      ],
    },
  };
});
