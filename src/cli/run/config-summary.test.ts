import { expect, it } from 'vitest';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { stackFrom } from '../../scenario/file/stack-file.js';
import { BIN_DIR_VERSION } from '../../cluster/topology/changes.js';
import { tabulateCluster } from '../../deployment/input/tabulate-input.js';
import { summarizeConfig } from './config-summary.js';

async function summarize(written: object, set?: string[]): Promise<string[]> {
  const stack = await stackFrom(written, '');
  const [table, resolved] = [await tabulateCluster({ stack }), await resolveStack(stack)];
  return summarizeConfig({ stack, userOptions: set && { set } }, table, resolved, 80).split('\n');
}

it('marks the guesses of a stack file, and cuts no list', async () => {
  const scripts = ['pre_promote', 'before_stop', 'on_start', 'on_stop', 'on_role_change'];
  const changes = [
    { at: 'not known', was: 'versions', why: 'assumed: ours', kind: 'default' },
    { at: 'not known', was: 'number of nodes', why: 'assumed: three', kind: 'assumed', guess: 'nodes' },
    { at: 'patroni.yml:1', was: 'scope', why: 'changed', kind: 'stand-in', routine: true },
    ...scripts.map((was, line) => ({ at: `patroni.yml:${line}`, was, why: 'left out: a script', kind: 'left-out' })),
  ];
  const layout = { sharedHosts: [['patroni1', 'dcs1']] };
  const written = { file: 'patroni.yml', settings: { ttl: 25 }, changes, layout, programs: [], dcsNodes: 1 };
  expect(await summarize({ ...written, nodeNames: { patroni1: 'db1' } }, ['ttl=25'])).toEqual([
    'Test cluster from patroni.yml with ttl=25 (? marks a guess)',
    '  db1        Patroni, etcd',
    '  patroni2?  Patroni?',
    '  patroni3?  Patroni?',
    '  writes     a list of all nodes → leader',
    '  reads      a list of all nodes → any node',
    '  settings   ttl 25 s, asynchronous; Patroni 4.0.7?, PostgreSQL 17?',
    '  differs    pre_promote (patroni.yml:0), before_stop (patroni.yml:1), on_start',
    '             (patroni.yml:2), on_stop (patroni.yml:3), on_role_change',
    '             (patroni.yml:4)',
  ]);
});

it.each([
  ['on', 'ttl 20 s, synchronous;'],
  ['local', 'asynchronous despite synchronous_mode;'],
  ['off', 'asynchronous despite synchronous_mode;'],
])('with synchronous mode and synchronous_commit %s, says %s', async (value, text) => {
  const lines = await summarize({ settings: { synchronousMode: true }, postgresql: { synchronous_commit: value } });
  expect(lines.join('\n')).toContain(text);
});

it.each([
  ['16', 'Patroni 4.0.7, PostgreSQL 16 (db1.yml:9)'],
  ['17', 'Patroni 4.0.7, PostgreSQL 17, not PostgreSQL 16 (db1.yml:9)'],
])('with PostgreSQL %s, names the version in bin_dir', async (postgresql, versions) => {
  const changes = [{ at: 'db1.yml:9', was: 'PostgreSQL 16', why: '', kind: 'equivalent', name: BIN_DIR_VERSION }];
  expect((await summarize({ versions: { postgresql }, changes })).join(' ').replaceAll(/ +/g, ' ')).toContain(versions);
});
