import { expect, it } from 'vitest';
import { formatReadOutage } from '../report/format.js';
import { judge } from '../judge/judge.js';
import { AT, leaderKill, scenario } from '../judge/testing/cases.js';

it.each([
  [AT.firstAck, '21.1 s'],
  [AT.streaming, 'at least 28.0 s'],
])('gives reads that are back at %i ms a length only if they came before the heal', (backMs, text) => {
  const run = leaderKill()
    .without(({ kind }) => kind === 'read')
    .reads({ from: 9000, to: AT.killed + 1, every: 100 })
    .failedReads({ from: AT.killed + 100, to: backMs, every: 100 })
    .reads({ from: backMs, to: AT.drain, every: 100 });
  const asked = scenario({ steps: [{ fault: 'kill', target: 'leader', hold: '22s' }, { heal: 'all' }] });
  expect(formatReadOutage(judge(asked, run.events()))).toBe(text);
});
