import { expect, it } from 'vitest';
import { describeCause, formatRoundOutages } from './format-measures.js';
import { roundByHand } from './testing/example.js';

it('tells why a failed round is left out, and not only why it failed', () => {
  const failed = { verdict: 'fail', cause: '3 writes were lost.' } as const;
  expect(describeCause({ ...failed, leftOut: null })).toBe('3 writes were lost.');
  expect(describeCause({ ...failed, leftOut: 'b differs' })).toBe(
    '3 writes were lost. Left out of the statistics: b differs',
  );
  expect(describeCause({ verdict: 'pass', cause: null, leftOut: 'b differs' })).toMatch(/^left out of .*: b differs$/i);
});

it('tells all write outages of a round, as the report of its run does', () => {
  const writeOutages = { count: 2, longestMs: 22_700, totalMs: 30_700 };
  expect(formatRoundOutages(roundByHand(1, 22_700, { writeOutages }))).toBe('22.7 s; 2 outages, 30.7 s in all');
  expect(formatRoundOutages(roundByHand(1, 22_700))).toBe('22.7 s');
});
