import { expect, it } from 'vitest';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { stackFrom } from '../../scenario/file/stack-file.js';
import { summarizeConfig } from './config-summary.js';

it('takes five lines, and names first what can change a result', async () => {
  const assumed = ['hosts of the DCS', 'versions', 'watchdog device', 'pg_hba', 'later edits of bootstrap.dcs'];
  const changes = [
    ...assumed.map((was) => ({ at: 'not known', was, why: 'assumed: ours', kind: 'premise' })),
    { at: 'not known', was: 'number of nodes', why: 'assumed: three', kind: 'assumed' },
    { at: 'patroni.yml:1', was: 'scope', why: 'changed', kind: 'stand-in', routine: true },
    { at: 'patroni.yml:9', was: 'pre_promote', why: 'left out: a script', kind: 'left-out' },
  ];
  const stack = await stackFrom({ file: 'patroni.yml', settings: { ttl: 25 }, changes }, '');
  const summary = summarizeConfig(
    { stack, userOptions: { set: ['ttl=25'] } },
    await resolveStack(stack),
    'the report',
    80,
  );
  expect(summary.split('\n')).toEqual([
    'Test cluster from patroni.yml with ttl=25 (details in the report):',
    '  3 Patroni nodes, 3 etcd members, haproxy, ttl 25 s, async replication',
    '  Versions: not given, using Patroni 4.0.7 and PostgreSQL 17',
    '  Assumed: number of nodes, hosts of the DCS, watchdog device, pg_hba and 1 more',
    '  Changed or left out: pre_promote (patroni.yml:9)',
  ]);
});
