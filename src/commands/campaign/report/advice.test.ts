import { expect, it } from 'vitest';
import { listAdviceRows } from './advice.js';

it('gives the one fix of timers that is enough for the longest round', () => {
  const round = (nowMs: number, change: string) => ({
    advice: { mistakes: [{ fixes: [{ changes: [change], outage: { nowMs, worstMs: 29_000 } }] }] },
  });
  const rows = listAdviceRows([
    { rounds: [round(33_000, 'ttl: 25'), round(38_000, 'ttl: 20'), round(34_000, 'ttl: 25')] },
  ]);
  expect(JSON.stringify(rows).match(/ttl: \d+/g)).toEqual(['ttl: 20']);
});
