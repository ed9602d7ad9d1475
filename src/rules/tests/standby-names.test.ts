import { expect, it } from 'vitest';
import { above, all, drop } from '../testing/sample.js';
import { auditStatically } from '../../audit/testing/static-audit.js';

it.for([
  [2, '*', ['no-spare-standby']],
  [3, 'ANY 2 (*)', ['no-spare-standby']],
  [3, 'FIRST 1 ("db1", db2)', ['no-spare-standby', 'asynchronous']],
  [3, 'db1, db2, db3', ['asynchronous']],
] as const)('%i nodes with synchronous_standby_names %s', async ([nodes, names, rules]) => {
  const byHand = all(drop('synchronous_mode'), above('max_connections', `synchronous_standby_names: '${names}'`));
  const change = nodes === 2 ? all(byHand, drop('server db3')) : byHand;
  const { warnings, verdict, runbook } = await auditStatically({ nodes, change, objectives: { rtoMs: 45_000 } }, {}, [
    ...rules,
  ]);
  expect(warnings.map(({ rule }) => rule)).toEqual(rules);
  expect(verdict).toBe(rules[0] === 'no-spare-standby' ? 'fail' : 'pass');
  expect(runbook?.warningsAfter).toEqual([]);
});
