import type { AmcheckResult } from '../../../history/data.js';
import { AT, leaderKill } from './cases.js';
import type { HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';

/** Adds amcheck's result for the old leader. */
export function addAmcheck(builder: HistoryBuilder, result: Partial<AmcheckResult> = {}): HistoryBuilder {
  const sound = { node: 'patroni1', tables: 70, indexes: 160, damaged: [] };
  return builder.add({ kind: 'amcheck', t: AT.finalRead + 400, unc: 0, src: 'data', ...sound, ...result });
}

export const DAMAGED_TABLE = { database: 'app', relation: 'public.orders', message: 'invalid page in block 3' };

export const AMCHECK: RedCase[] = [
  {
    what: 'a table of the old leader has a damaged page',
    history: () => addAmcheck(leaderKill(), { damaged: [DAMAGED_TABLE] }),
    verdict: 'fail',
    reason: /public\.orders in the database app is damaged on patroni1: invalid page in block 3/,
  },
  {
    what: 'the check misses its deadline',
    history: () => addAmcheck(leaderKill(), { unchecked: 'it took more than 5 min' }),
    verdict: 'inconclusive',
  },
];
