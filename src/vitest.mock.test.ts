import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { EnvironmentError } from './core/errors.js';
import { judge } from './verdict/judge/judge.js';
import { leaderKill, scenario } from './verdict/judge/testing/cases.js';
import type { TestCluster } from './index.js';
import { clusterFixture, scenarioTest, test as ready } from './vitest.js';

// Each run ends with the verdict that is its name. `unwritten` passes, but its reports could not be written.
function endRun(name: string) {
  const directory = mkdtempSync(join(tmpdir(), 'scenario-test-'));
  const events = leaderKill().events();
  const result = { ...judge(scenario(), events), verdict: name === 'unwritten' ? 'pass' : name };
  const failure = name === 'unwritten' ? new EnvironmentError('the disk is full', { code: 'MADE_UP' }) : null;
  return Promise.resolve({ result, events, directory, failure });
}

const opened: { rto: string | undefined; isShared: boolean }[] = [];
const stopMeasuring = vi.fn((_isShared: boolean) => Promise.resolve());

vi.mock('./commands/library/prepare-and-run.js', () => ({ runRequest: endRun }));
vi.mock('./commands/library/start-cluster.js', () => ({
  openCluster: async ({ title, rto }: { title: string; rto?: string }, shared?: object) => {
    opened.push({ rto, isShared: shared !== undefined });
    const outcome = endRun(title.split(' > ').at(-1) ?? '');
    const cluster = { directory: (await outcome).directory, finish: () => outcome };
    return {
      cluster,
      reportErrors: () => outcome,
      hasOpenStep: () => false,
      stopMeasuring: () => stopMeasuring(shared !== undefined),
    };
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

describe('the ready-made test', () => {
  ready.fails('fail', ({ cluster }) => expect(cluster.directory).toContain('scenario-test-'));
  ready('has a long timeout', ({ task }) => expect(task.timeout).toBe(600_000));
  ready('keeps its own', { timeout: 7000 }, ({ task }) => expect(task.timeout).toBe(7000));
  ready('keeps a last argument', ({ task }) => expect(task.timeout).toBe(8000), 8000);
  ready.for([1])('has it with a table', (_one, { task }) => expect(task.timeout).toBe(600_000));
  ready.runIf(true).fails('has it in a chain', ({ task }) => expect(task.timeout).not.toBe(600_000));
  describe('in a suite', { timeout: 9000 }, () => {
    ready("keeps the suite's", ({ task }) => expect(task.timeout).toBe(9000));
  });

  describe('with options', () => {
    ready.override({ cluster: clusterFixture({ rto: '30s' }) });
    ready('pass', ({ cluster: _cluster }) => expect(opened.at(-1)).toEqual({ rto: '30s', isShared: false }));
  });

  describe('ends its measurements before a pool is closed', () => {
    const withPool = ready.extend<{ pool: null }>({
      pool: async ({ cluster: _cluster }, use) => {
        stopMeasuring.mockClear();
        await use(null);
        expect(stopMeasuring).toHaveBeenCalledWith(false);
      },
    });
    withPool('pass', ({ pool: _pool, task }) => expect(task.timeout).toBe(600_000));
  });
});

const sharing = ready.extend({ cluster: [clusterFixture({ rto: '40s' }), { scope: 'file' }] });
describe('the ready-made test takes a scope', () => {
  sharing('pass', ({ cluster: _cluster, task }) => {
    expect(opened).toContainEqual({ rto: '40s', isShared: true });
    expect(task.timeout).toBe(600_000);
  });
});
