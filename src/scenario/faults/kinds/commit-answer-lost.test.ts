import { beforeEach, expect, it } from 'vitest';
import { runRounds } from '../../../run/steps/run-steps.js';
import { PRINTED } from '../testing/fake-engine.js';
import { fakeRun, type FakeRun } from '../testing/fake-run.js';
import { ownState } from '../testing/own-state.js';

ownState();

const STEP = { fault: 'commit-answer-lost', target: 'patroni1', commits: 1, hold: { ms: 0 } } as const;
const KILL = { fault: 'kill', target: 'patroni1', hold: { ms: 0 } } as const;
const commit = (xid: number, status = 'committed') => ({ xid, status, statement: 'INSERT INTO orders' });

let run: FakeRun;
beforeEach(() => void (run = fakeRun()));

function endSessionsOf(...commits: object[]) {
  run.engine.print = () => `${PRINTED}ended ${JSON.stringify(commits)}\n`;
}

function runSteps(...steps: object[]) {
  const context = { ...run.context, injector: run.injector, view: {} };
  return runRounds({ steps, rounds: 1 } as never, context as never);
}

it('ends its step once it is armed, and is effective only when an answer is lost', async () => {
  endSessionsOf(commit(771));
  await run.injector.inject(STEP);
  expect(run.last(STEP.fault)?.stage).toBe('injecting');
  await run.injector.awaitArmed();
  expect(run.last(STEP.fault)).toMatchObject({ stage: 'effective', proof: expect.stringContaining('771') as string });
});

it('holds the next step back until then', async () => {
  endSessionsOf(commit(771));
  await runSteps(STEP, KILL);
  expect(run.seen().slice(2, 4)).toEqual(['commit-answer-lost patroni1 effective', 'kill patroni1 journaled']);
});

it.each([
  ['nothing commits', 1, []],
  ['the transaction was aborted', 1, [commit(771, 'aborted')]],
  ['too few commit', 2, [commit(771)]],
])('fails the run, also as its last step, if %s', async (_name, commits, ended) => {
  endSessionsOf(...ended);
  await expect(runSteps({ ...STEP, commits })).rejects.toMatchObject({ code: 'FAULT_FAILED' });
  expect(run.last(STEP.fault)?.stage).toBe('failed');
});

it('fails at once on a replica', async () => {
  run.engine.print = () => 'replica\n';
  await expect(run.injector.inject(STEP)).rejects.toThrow('there is no commit on a replica');
});

it.each([
  [true, false],
  [false, true],
])("with an application under test (%s), the harness's own writer counts: %s", async (hasApplication, counts) => {
  run.context.hasApplication = hasApplication;
  const scripts: string[] = [];
  run.engine.print = (script) => (scripts.push(script), `${PRINTED}ended ${JSON.stringify([commit(771)])}\n`);
  await runSteps(STEP);
  const spared = new RegExp(/application_name !~ '(.*)'/.exec(scripts.join('\n'))?.[1] ?? '');
  const names = ['', 'billing', 'patroni-chaos writer', 'patroni-chaos probe', 'Patroni heartbeat'];
  expect(names.map((name) => !spared.test(name))).toEqual([true, true, counts, false, false]);
});
