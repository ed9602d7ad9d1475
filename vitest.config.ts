import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type Reporter, type TestSpecification } from 'vitest/node';
import { scenarioTable } from './scenarios/tests/support/scenario-table.js';
import { FILES_BY_SUITE, ofShard, STACKS, SUITE } from './scenarios/tests/support/suite.js';
import { BUILT_FILES, useBuild } from './scenarios/tests/support/use-build.js';

const tests = (...names: string[]) => names.map((name) => `scenarios/tests/${name}.test.ts`);
const support = (...names: string[]) => names.map((name) => `scenarios/tests/support/${name}.ts`);

const SELECTED = SUITE === 'all' || SUITE === 'groups' ? null : tests(...FILES_BY_SUITE[SUITE]);
const EXCLUSIVE = tests(
  'published-bugs',
  'library',
  'own-application',
  'running-stack',
  'sample-project',
  'audit',
  'audit-short',
  'audit-drills',
  'drill',
  'merge',
  'hosts',
  'hosts-outage',
  'explore',
  'twin-agrees',
  'ordinary',
  'tutorial',
  'readme',
  'kube',
  'kube-safety',
  'swarm',
  'targets-alone',
  'rootless',
  'laptop',
  'job-in-container',
  'versions',
  'exclusive',
);
const WITHOUT_ENGINE = tests('suite', 'ordinary/*');
/** `test:audit` runs the unit tests of these folders, and `npm test` all others. */
const AUDIT_FOLDERS = ['src/deployment/', 'src/rules/', 'src/audit/', 'src/cli/audit/'];
const AUDIT_TESTS = AUDIT_FOLDERS.map((folder) => `${folder}**/*.test.ts`);
const isOfAudit = (file: string): boolean => AUDIT_FOLDERS.some((folder) => file.startsWith(folder));
/** `npm test` keeps the test that `run --config` and the audit give the same answer. */
const LEFT_OUT = SUITE === 'quick' ? AUDIT_FOLDERS.map((folder) => `${folder}**/!(same-answer).test.ts`) : [];
/** A mock does not replace a module that an earlier file has loaded, and would stay for later ones. */
const WITH_MOCKS = [
  'src/targets/stack/unreachable.test.ts',
  'src/infra/images/node-parts.test.ts',
  'src/infra/setup/podman.test.ts',
  'src/infra/setup/without-mmdebstrap.test.ts',
  'src/vitest.test.ts',
  'src/verdict/judge/crashes.test.ts',
  'src/cli/run/several-runs.test.ts',
  'src/cli/audit/drill.test.ts',
  'src/cli/scenarios/validate-images.test.ts',
  'src/commands/request/dead-routes.test.ts',
  'src/run/state/restore-routes.test.ts',
  'src/run/steps/try-leader.test.ts',
  'src/targets/lab/lab.test.ts',
  'src/run/clients/start-service.test.ts',
];
/** These files divide their scenarios among the shards, or look for what the others left. */
const IN_EACH_SHARD = tests('catalogue', 'published-bugs', 'exclusive');
/** The slowest files, which begin first. A clean checkout has no durations of earlier runs. */
const LONGEST = [
  ...tests('published-bugs', 'campaign-workers', 'kill-9', 'hatest', 'campaign', 'commands', 'targets'),
  ...['every-case', 'tests/cases', 'report/browser', 'audit/audit', 'tests/way', 'same-answer', 'checks/index'].map(
    (name) => `${name}.test.ts`,
  ),
];

function rankIn(files: readonly string[], { moduleId }: TestSpecification): number {
  const index = files.findIndex((file) => moduleId.endsWith(file));
  return index < 0 ? files.length : index;
}

const byLength = (a: TestSpecification, b: TestSpecification) => rankIn(LONGEST, a) - rankIn(LONGEST, b);

class LongestFirst extends BaseSequencer {
  override shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { index = 1, count = 1 } = this.ctx.config.shard ?? {};
    const inEach = files.filter((file) => rankIn(IN_EACH_SHARD, file) < IN_EACH_SHARD.length);
    const others = files.filter((file) => !inEach.includes(file));
    others.sort((a, b) => byLength(a, b) || (a.moduleId < b.moduleId ? -1 : 1));
    return Promise.resolve([...inEach, ...ofShard(others, `${index}/${count}`)]);
  }

  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted(byLength);
  }
}

/** Vitest's own summary only counts the skipped tests. */
const skipReasons: Reporter = {
  onTestRunEnd(modules) {
    for (const test of modules.flatMap(({ children }) => [...children.allTests('skipped')])) {
      const result = test.result();
      if (result.state === 'skipped' && result.note) process.stdout.write(`skipped: ${test.name}: ${result.note}\n`);
    }
  },
};

/** `npm test` has just built dist/. */
const plugins = SUITE === 'quick' ? [useBuild] : [];
const server = { deps: { external: [BUILT_FILES] } };

const onStacks = { testTimeout: 900_000, hookTimeout: 300_000, setupFiles: support('without-colour', 'with-scope') };

/**
 * `unit` needs no Docker. The others run real stacks, in this order:
 * - `catalogue`: the scenarios.
 * - `surroundings`: what happens around a run, a file for each stack at a time. `npm test` runs it beside the catalogue.
 * - `exclusive`: with no other test file at the same time. Their runs have to be conclusive.
 */
export default defineConfig({
  test: {
    retry: 0,
    // At their low priority in `npm test`, one more worker fills the time for which some tests wait.
    maxWorkers: availableParallelism() + (SUITE === 'quick' ? 1 : 0),
    globalSetup: support('temporary-files', 'shard'),
    reporters: [SUITE === 'quick' ? 'minimal' : 'default', skipReasons, scenarioTable],
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        plugins,
        test: {
          name: 'unit',
          server,
          include: SUITE === 'audit' ? AUDIT_TESTS : ['src/**/*.test.ts', ...WITHOUT_ENGINE],
          exclude: [...WITH_MOCKS, ...LEFT_OUT],
          testTimeout: 20_000,
          // Some CIs set FORCE_COLOR. No test may depend on that.
          setupFiles: support('without-colour', 'without-engine', 'quiet-commands'),
          // A process for each file would take twice as long as the tests themselves.
          isolate: false,
          // The judge's tests make many short-lived events.
          execArgv: ['--max-semi-space-size=64'],
        },
      },
      {
        test: {
          name: 'unit-isolated',
          include: SUITE === 'audit' ? WITH_MOCKS.filter(isOfAudit) : WITH_MOCKS,
          exclude: LEFT_OUT,
          testTimeout: 20_000,
          setupFiles: support('without-engine'),
        },
      },
      {
        plugins,
        test: {
          ...onStacks,
          name: 'catalogue',
          server,
          include: SUITE === 'audit' ? [] : tests('catalogue'),
          maxWorkers: STACKS,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...onStacks,
          name: 'surroundings',
          include: SELECTED ?? ['scenarios/**/*.test.ts'],
          exclude: [...tests('catalogue'), ...EXCLUSIVE, ...WITHOUT_ENGINE],
          maxWorkers: STACKS,
          sequence: { groupOrder: SUITE === 'quick' ? 1 : 2 },
        },
      },
      {
        test: {
          ...onStacks,
          name: 'exclusive',
          include: EXCLUSIVE.filter((file) => SELECTED?.includes(file) ?? true),
          maxConcurrency: STACKS,
          fileParallelism: false,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
