import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { EnvironmentError } from './core/errors.js';
import { judge } from './verdict/judge/judge.js';
import { leaderKill, scenario } from './verdict/judge/testing/cases.js';
import type { TestCluster } from './index.js';
import { clusterFixture, scenarioTest } from './vitest.js';

// Each run ends with the verdict that is its name. `unwritten` passes, but its reports could not be written.
function endRun(name: string) {
  const directory = mkdtempSync(join(tmpdir(), 'scenario-test-'));
  const events = leaderKill().events();
  const result = { ...judge(scenario(), events), verdict: name === 'unwritten' ? 'pass' : name };
  const failure = name === 'unwritten' ? new EnvironmentError('the disk is full', { code: 'MADE_UP' }) : null;
  return Promise.resolve({ result, events, directory, failure });
}

vi.mock('./commands/library/prepare-and-run.js', () => ({ runRequest: endRun }));
vi.mock('./commands/library/start-cluster.js', () => ({
  openCluster: async ({ title }: { title: string }) => {
    const outcome = endRun(title.split(' > ').at(-1) ?? '');
    const cluster = { directory: (await outcome).directory, finish: () => outcome };
    return { cluster, reportErrors: () => outcome, hasOpenStep: () => false, stopMeasuring: () => outcome };
  },
}));
vi.mock('./commands/library/reaper.js', () => ({ startReaper: () => () => undefined }));
vi.mock('./commands/library/vitest/attach-report.js', () => ({ attachReport: () => Promise.resolve() }));
vi.mock('./commands/library/cluster-slot.js', () => ({ reserveSlot: () => Promise.resolve() }));

const BAD = ['fail', 'inconclusive', 'error', 'skipped', 'unwritten'];
const inspected: string[] = [];
const errors = new Map<string, string | undefined>();

describe('scenarioTest fails on', () => {
  // As `test.fails`: the test is red unless its body throws.
  beforeEach(({ task }) => void Object.assign(task, { fails: true }));
  afterEach(({ task }) => void errors.set(task.name, task.result?.errors?.[0]?.message));
  for (const verdict of BAD) scenarioTest(verdict, {}, () => void inspected.push(verdict));
});

scenarioTest('pass', {}, () => void inspected.push('pass'));

it('each failure names its verdict, and only a run that passed is inspected', () => {
  for (const verdict of BAD)
    expect(errors.get(verdict)).toContain(
      verdict === 'unwritten' ? 'the disk is full' : `${verdict.toUpperCase()} leader-kill: `,
    );
  expect(inspected).toEqual(['pass']);
});

for (const scope of ['test', 'file']) {
  const test = it.extend<{ cluster: TestCluster }>({ cluster: [clusterFixture(), { scope: scope as 'test' }] });
  describe(`clusterFixture with the scope ${scope} goes by the verdict`, () => {
    for (const verdict of BAD)
      test.fails(verdict, ({ cluster }) => expect(cluster.directory).toContain('scenario-test-'));
    test('pass', ({ cluster }) => expect(cluster.directory).toContain('scenario-test-'));
    describe('after a finish() whose verdict is not read', () => {
      test.fails('fail', async ({ cluster }) => expect((await cluster.finish()).result.checks).not.toEqual([]));
      test('pass', async ({ cluster }) => expect((await cluster.finish()).result.checks).not.toEqual([]));
    });
    describe('unless the test reads it', () => {
      test('fail', async ({ cluster }) => expect((await cluster.finish()).result.verdict).toBe('fail'));
    });
  });
}
