import { describe, expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { RunContext } from './fault.js';
import { momentBetweenStamps, momentOfStamp, printedNumber, timed } from './timing.js';

const context = {
  clock: { now: () => 0, fromWall: (wallMs: number) => wallMs - 1000 },
  remoteOf: ({ id }: NodeRef) => ({ clock: () => Promise.resolve({ offset: id === 'db1' ? 50 : -200, unc: 2 }) }),
} as unknown as RunContext;
const on = (id: string) => ({ ref: { via: 'ssh', id } }) as StackNode;

describe('when something happened', () => {
  it('is between the begin and the end of the work', async () => {
    const times = [100, 140];
    const clock = { ...context.clock, now: () => times.shift() ?? Number.NaN };
    expect(await timed(clock, () => Promise.resolve('done'))).toEqual({
      value: 'done',
      atMs: 120,
      uncertaintyMs: 20,
    });
  });

  it('is between two stamps of a node, by its own clock, and as uncertain as that', async () => {
    const output = 'before 10.000\nafter 10.020\n';
    expect(await momentBetweenStamps(output, on('db2'), context)).toEqual({ atMs: 9210, uncertaintyMs: 12 });
    expect(await momentBetweenStamps(output, on('db1'), context)).toEqual({ atMs: 8960, uncertaintyMs: 12 });
  });

  it('is a stamp with more behind it in its line', async () => {
    expect(await momentOfStamp('done 10.000 pid 7 gone', 'done', on('db1'), context)).toEqual({
      atMs: 8950,
      uncertaintyMs: 7,
    });
  });

  it('is not a number where a script printed none', () => {
    expect(printedNumber('beforehand 3', 'before')).toBeNaN();
  });
});
