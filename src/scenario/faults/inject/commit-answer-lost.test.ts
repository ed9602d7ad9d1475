import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { simulateTime } from '../../../core/testing/simulate-time.js';
import { runRounds } from '../../../run/steps/run-steps.js';
import { PRINTED } from '../testing/fake-engine.js';
import { fakeRun, type FakeRun } from '../testing/fake-run.js';
import { ownState } from '../testing/own-state.js';

ownState();

const STEP = { fault: 'commit-answer-lost', target: 'patroni1', commits: 1, hold: { ms: 0 } } as const;
const KILL = { fault: 'kill', target: 'patroni1', hold: { ms: 0 } } as const;
const commit = (xid: number, status = 'committed') => ({ xid, id: xid, status, application: '', query: 'COMMIT' });

let run: FakeRun;
beforeEach(() => {
  run = fakeRun();
  simulateTime();
});

function endSessionsOf(...commits: object[]) {
  const tables = [{ schema: 'public', name: 'orders', mode: 'RowExclusiveLock' }];
  const query = (text: string) => Promise.resolve((text.includes('pg_class') ? tables : commits) as never[]);
  run.context.connect = () => ({ query, close: () => Promise.resolve() });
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
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.05');
  onTestFinished(() => void vi.unstubAllEnvs());
  endSessionsOf(...ended);
  await expect(runSteps({ ...STEP, commits })).rejects.toMatchObject({ code: 'FAULT_FAILED' });
  expect(run.last(STEP.fault)).toMatchObject({ stage: 'failed', proof: expect.stringMatching(/^there/) as string });
});

it('fails at once on a replica', async () => {
  endSessionsOf();
  run.engine.print = () => 'replica\n';
  await expect(run.injector.inject(STEP)).rejects.toThrow('there is no commit on a replica');
});

it('fails if it has answered commits that no synchronous standby got', async () => {
  endSessionsOf(commit(771));
  run.engine.print = () => `${PRINTED}unconfirmed true\n`;
  await expect(runSteps({ ...STEP, table: 'orders' })).rejects.toThrow('no synchronous standby');
});

it("refuses a table on a user's synchronous cluster, before it holds anything", async () => {
  endSessionsOf({ ...commit(771), isSynchronous: true });
  run.context.cluster.isUserProject = true;
  run.engine.print = vi.fn(() => PRINTED);
  await expect(runSteps({ ...STEP, table: 'orders' })).rejects.toThrow('Leave it out');
  expect(run.engine.print).not.toHaveBeenCalled();
});
