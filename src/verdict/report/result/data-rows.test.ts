import { expect, it } from 'vitest';
import { MB } from '../../../core/size.js';
import { isExcusedByMachine } from '../../../run/jobs/repeats.js';
import type { RunResult } from '../../explain/run-result.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { addAmcheck, DAMAGED_TABLE } from '../../judge/testing/red-amcheck.js';
import type { Measurement } from '../document/model.js';
import { drawResult } from './result.js';
import { findCheck } from '../../checks/index.js';

const BASE = { unc: 0, src: 'test', node: 'patroni1' };

/** A killed leader with 300 MB, under a load that reached `perSecond` before the fault and 5,000 after it. */
function loaded(perSecond: number): HistoryBuilder {
  return leaderKill()
    .add({ kind: 'database', t: 9000, ...BASE, bytes: 300 * MB, redoLsn: '0/1000000', maxWalSize: '1GB' })
    .add({ kind: 'background', t: 9000, ...BASE, perSecond })
    .add({ kind: 'background', t: AT.finalRead - 2000, ...BASE, perSecond: 5000 });
}

function judgeLoaded(history: HistoryBuilder, rate: number | 'max' = 500, writeOutage = '< 60s'): RunResult {
  return judge(scenario({ stack: { data: '300MB', background: { rate } } }, { writeOutage }), history.events());
}

function listRows(result: RunResult): Measurement[] {
  return [...drawResult(result, {}).measurements];
}

it.each([
  [249, 500, '< 60s', 'inconclusive'],
  [250, 500, '< 60s', 'pass'],
  [1, 'max', '< 60s', 'pass'],
  [249, 500, '< 5s', 'fail'],
] as const)('with %d of %s transactions/s and the limit %s, the verdict is %s', (reached, rate, limit, verdict) => {
  const result = judgeLoaded(loaded(reached), rate, limit);
  expect([result.verdict, findCheck(result.checks, 'write-outage')?.verdict]).toEqual([verdict, verdict]);
  expect(findCheck(result.checks, 'stale-writes')?.verdict).toBe('pass');
});

it('has the rate in the heading, and does not repeat a run whose own load kept the machine busy', () => {
  const result = judgeLoaded(loaded(293).machine({ from: 1000, to: AT.finalRead }), 20_000);
  expect(result.headline).toContain('293 of 20,000 transactions/s');
  expect(isExcusedByMachine({ result, failure: null })).toBe(false);
});

it('still tells how many test writes were lost under a light load', () => {
  const row = listRows(judgeLoaded(loaded(10))).find(({ name }) => name === 'lost test writes');
  expect(row).toMatchObject({ verdict: 'inconclusive', text: expect.stringMatching(/^0 of \d/) as string });
});

it('gives the size, the load and each step of recovery a row, and tells the test writes from that load', () => {
  const history = loaded(481);
  const lines = {
    36: 'running pg_rewind from dbname=postgres',
    40: 'pg_rewind exit code=0',
    41: '102400/102400 kB (100%) copied',
  };
  for (const [second, line] of Object.entries(lines))
    history.add({ kind: 'recovery-log', t: Number(second) * 1000, ...BASE, line });
  const rows = Object.fromEntries(listRows(judgeLoaded(history)).map(({ name, text }) => [name, text]));
  expect(rows).toMatchObject({
    data: '300.0 MB',
    'your load': expect.stringContaining('481 of 500') as string,
    pg_rewind: '100.0 MB in 4.00 s, 25.0 MB/s, on patroni1',
  });
  expect(Object.keys(rows)).toEqual(expect.arrayContaining(['test write outage', 'lost test writes']));
});

it.each([
  [{}, 'pass', 'pass'],
  [{ damaged: [DAMAGED_TABLE] }, 'fail', 'fail'],
  [{ unchecked: 'it took more than 5 min' }, 'inconclusive', 'inconclusive'],
  [{ unchecked: 'it is down', isDown: true as const }, 'pass', undefined],
])('after an amcheck with %j, the verdict is %s, and its row has %s', (found, verdict, ofRow) => {
  const result = judgeLoaded(addAmcheck(loaded(500), found));
  expect(result.verdict).toBe(verdict);
  expect(listRows(result).filter(({ name }) => name === 'amcheck')).toMatchObject([{ verdict: ofRow }]);
});
