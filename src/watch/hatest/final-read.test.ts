import { describe, expect, it } from 'vitest';
import { reconcile, settled } from './final-read.js';
import { NumberRanges } from '../../core/number-ranges.js';

const found = (inRecovery: boolean) => ({
  answer: { address: null, port: null, inRecovery },
  present: new NumberRanges(),
  duplicated: 0,
});

it('does not take what a replica has not for lost: its table may still come', () => {
  expect(settled(found(true))).toMatchObject({ done: false, saw: expect.stringContaining('in recovery') as string });
  expect(settled(found(false))).toMatchObject({ done: true });
});

describe('the reconciliation of a session', () => {
  const ranges = (values: readonly number[]) => new NumberRanges(values.map((value) => [value, value] as const));
  const answer = { address: '10.0.0.2', port: 5432, inRecovery: false };
  const reconciled = (acknowledged: number[], doubtful: number[], present: number[], duplicated = 0) =>
    reconcile(
      { acknowledged: ranges(acknowledged), doubtful: ranges(doubtful) },
      { answer, present: ranges(present), duplicated },
    );

  it('are even where all that was acknowledged is there', () => {
    expect(reconciled([1, 2, 3], [], [1, 2, 3])).toMatchObject({ lost: 0, recovered: 0, unexpected: 0 });
  });

  it('tell what was lost, by its numbers', () => {
    expect(reconciled([1, 2, 3, 5, 6], [4], [1, 2])).toMatchObject({
      lost: 3,
      lostRanges: [
        [3, 3],
        [5, 6],
      ],
      recovered: 0,
    });
  });

  it('tell what was in doubt and is there, and what should not be', () => {
    expect(reconciled([1, 2], [3, 4], [1, 2, 4, 9], 1)).toMatchObject({
      lost: 0,
      recovered: 1,
      unexpected: 1,
      duplicated: 1,
    });
  });
});
