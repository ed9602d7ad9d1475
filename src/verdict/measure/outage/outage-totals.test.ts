import { expect, it } from 'vitest';
import { formatOutages } from './outage-totals.js';
import type { OutageTotals } from '../results.js';

const totals = (change: Partial<OutageTotals>): OutageTotals => ({
  count: 1,
  longestMs: 23_300,
  totalMs: 23_300,
  ...change,
});

it.each([
  [totals({ count: 0, longestMs: 0, totalMs: 0 }), '', 'none'],
  [totals({}), '', '23.3 s'],
  [totals({ count: 5, totalMs: 45_800 }), '', '23.3 s; 5 outages, 45.8 s in all'],
  [totals({ count: 5, totalMs: 45_800 }), 'seen', '23.3 s (seen); 5 outages, 45.8 s in all'],
  [totals({}), '', 'at least 23.3 s; still down when the load ended', 'never'],
  [totals({ count: 2, totalMs: 30_000 }), '', 'at least 23.3 s; 2 outages, at least 30.0 s in all', 'healed'],
])('%j with "%s" is worded %s', (given, detail, words, end?) => expect(formatOutages(given, end, detail)).toBe(words));
