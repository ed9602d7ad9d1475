import { expect, it, vi } from 'vitest';
import { runStage, type StageContext, type Task } from './stage.js';

const [EARLIER, LATER] = ['2000-01-01', '2999-01-01'];
const STARVED = 'BASELINE_NOT_REACHED';

it.each([
  ['no starved run', [undefined, 'CHANGE_FAILED'], LATER, 0],
  ['two that starved together', [STARVED, STARVED], EARLIER, 1],
  ['one that starved among fewer twins too', [STARVED, STARVED], LATER, 2],
])('the number of twins after %s', async (_name, codes, startedAt, fewer) => {
  const runFewer = vi.fn<() => void>();
  const tasks = codes.map((errorCode, index) => ({
    key: `drill${index}`,
    scenario: { stack: {}, expect: {} },
    take: () => ({ isOpen: true, text: '' }),
    result: { startedAt, verdict: 'error', harness: {}, aborted: { code: errorCode } },
  }));
  const runAll = async (
    jobs: typeof tasks,
    { onEnd }: { onEnd: (job: unknown, outcome: unknown) => Promise<void> },
  ) => {
    for (const job of jobs) await onEnd(job, job);
  };
  const context = {
    executor: { runAll, runFewer },
    store: { path: '/audit', runOf: String, keptRuns: () => [] },
    listener: { onStage: String, onRun: String },
    afterRun: String,
    isFutile: () => false,
  };
  await runStage('drills', tasks as unknown as Task[], context as unknown as StageContext);
  expect(runFewer).toHaveBeenCalledTimes(fewer);
});
