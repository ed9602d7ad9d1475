import { assert, expect, it } from 'vitest';
import { readInput } from './input.js';
import { measuresOf } from './measures.js';
import { standardOf } from './plan.js';
import { harmless, turn } from './testing/runs.js';

it.each([
  [12, 'The drill wrote only 12 MB of WAL, which is within the limit of lag.'],
  [24, undefined],
])('blames a limit of 16 MB for stale reads only if %i MB of WAL exceed it', async (queries, doubt) => {
  const standard = await standardOf(await readInput({}), {});
  const promises = { ...standard.promises, readLagBytes: 16 * 1024 ** 2 };
  const drill = { name: 'replica-lags', title: '', steps: [], kind: 'lasting', isSurvived: true } as const;
  const run = harmless({ ...drill, steps: [] });
  const steps = [{ ...turn('patroni2'), name: 'surge', outcome: `up to 1 sessions, ${queries} queries answered` }];
  const result = { ...run, steps, reads: { ...run.reads, maxStalenessMs: 60_000 } };
  const measures = measuresOf(result, { ...drill, steps: [] }, { ...standard, promises });
  const stale = measures.find(({ kind }) => kind === 'stale-reads');
  assert(stale);
  expect([stale.isHarm, stale.doubt]).toEqual([true, doubt]);
});
