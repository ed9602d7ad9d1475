import { expect, it } from 'vitest';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { stackFrom } from '../../scenario/file/stack-file.js';
import { BIN_DIR_VERSION } from '../../cluster/topology/changes.js';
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

async function summarize(written: object): Promise<string[]> {
  const stack = await stackFrom(written, '');
  return summarizeConfig({ stack }, await resolveStack(stack), 'the report', 80).split('\n');
}

it.each([
  ['on', ', sync replication'],
  ['local', ', async despite sync mode'],
  ['off', ', async despite sync mode'],
])('with synchronous mode and synchronous_commit %s, says%s', async (value, ending) => {
  const [, shape] = await summarize({ settings: { synchronousMode: true }, postgresql: { synchronous_commit: value } });
  expect(shape).toBe(`  3 Patroni nodes, 3 etcd members, haproxy, ttl 20 s${ending}`);
});

it.each([
  ['16', 'PostgreSQL 16 (db1.yml:9), Patroni 4.0.7'],
  ['17', 'PostgreSQL 17, not PostgreSQL 16 (db1.yml:9), Patroni 4.0.7'],
])('with PostgreSQL %s, names the version in bin_dir', async (postgresql, versions) => {
  const changes = [{ at: 'db1.yml:9', was: 'PostgreSQL 16', why: '', kind: 'equivalent', name: BIN_DIR_VERSION }];
  expect((await summarize({ versions: { postgresql }, changes })).slice(2)).toEqual([`  Versions: ${versions}`]);
});

it('names a file that is left out as a whole', async () => {
  const changes = [{ at: '.env.example', was: 'the whole file', why: 'left out: an example', kind: 'unused' }];
  const stack = await stackFrom({ file: 'patroni.yml', changes }, '');
  const summary = summarizeConfig({ stack }, await resolveStack(stack), 'the report', 80);
  expect(summary).toContain('Changed or left out: the whole file (.env.example)');
});

it('names the programs of the route beside its first one', async () => {
  const programs = ['haproxy', 'pgbouncer', 'etcd'].map((program) => ({ program, host: 'patroni1' }));
  const stack = await stackFrom({}, '');
  const summary = summarizeConfig({ stack: { ...stack, programs } }, await resolveStack(stack), 'the report', 80);
  expect(summary.split('\n')[2]).toBe('  Also runs: pgbouncer');
});
