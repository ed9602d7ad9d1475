import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { packageRoot } from '../../core/paths.js';
import { parseRequest } from '../request/request.js';
import { clusterScenario } from './cluster-scenario.js';
import type { RunScenarioOptions } from './options.js';
import { ALL_OPTIONS, parseMethodOptions, parseOptions } from './parse-options.js';
import { runScenario } from './run-scenario.js';

it('makes the request of the command line', async () => {
  const options = {
    stack: 'a.yaml',
    routes: ['vip', 'libpq'],
    data: 'a,b.sql',
    extension: 'postgis, vector',
    keep: true,
  };
  const flags = { ...options, routes: 'vip,libpq', data: ['a,b.sql'], extension: ['postgis', 'vector'] };
  expect(parseOptions(options)).toEqual(await parseRequest(flags));
  expect(parseOptions({ ssh: 'db1,db2', allowFaults: 'shop' }).target?.options).toBe(
    '--ssh db1,db2 --allow-faults shop',
  );
});

it.for([
  ['stak', 'stack'],
  ['stackFile', 'stack'],
  ['patroni_source', 'patroniSource'],
  ['timeout', 'timeoutMs'],
  ['RTO', 'rto'],
  ['rot', 'rto'],
  ['rop', 'rpo'],
  ['ste', 'set'],
  ['rpo_seconds', 'rpo'],
  ['settings', 'set'],
] as const)('refuses %s, and names %s', ([name, meant]) => {
  expect(() => parseOptions({ [name]: 'x', seed: 1 }, ['timeoutMs'])).toThrow(
    `unknown option ${name} (the nearest is ${meant})`,
  );
});

it('also refuses an option that is like none of ours, or has no value', async () => {
  const options = { jiraTicket: undefined, seed: 1 };
  expect(() => parseOptions(options)).toThrow(/^unknown option jiraTicket/);
  await expect(clusterScenario(options)).rejects.toThrow(/^unknown option jiraTicket/);
});

it.for([
  [{ rat: 5 }, 'measure: unknown option rat (the nearest is rate)'],
  [{ rate: '5' }, 'measure: option rate: '],
  [5, 'measure: expected its options as an object'],
] as const)('a method refuses %j', ([options, message]) => {
  expect(() => parseMethodOptions('measure', { rate: z.number().optional() }, options)).toThrow(message);
});

const own = { name: 'own', expect: { leader: 'any', writeOutage: 'any' } } as const;

it.for([
  [{ stack: 'missing.yaml' }, /missing\.yaml/],
  [{ stack: { profile: 'fast' } }, /option stack: expected the path/],
  [{ routes: 'vipp' }, /vipp/],
  [{ data: 'missing.sql' }, /missing\.sql/],
  [{ replication: 'synchronous' }, /option replication: .*"sync"/],
  [{ ssh: '-V' }, /expected a host/],
  [{ ssh: 'localhost', allowFaults: 'shop', dryRun: true }, /unknown option dryRun/],
  [{ ssh: 'localhost', stack: 'a.yaml' }, /stack cannot be used with ssh/],
  [{ compose: 'a.yml', kube: 'a/b' }, /kube cannot be used with compose/],
  [{ compose: 'a.yml', allowFaults: '' }, /option allowFaults/],
  [{ ssh: undefined, allowFaults: 'shop' }, /with --allow-faults/],
] as const)('refuses %j before it starts anything', async ([options, message]) => {
  for (const scenario of ['switchover', own])
    await expect(
      runScenario(scenario, { ...(options as RunScenarioOptions), signal: AbortSignal.abort() }),
    ).rejects.toThrow(message);
});

it('gives a cluster its stack file and the other choices', async () => {
  const stack = join(packageRoot(), 'compose/examples/failover-tests/stack.yaml');
  const { scenario } = await clusterScenario({ stack, background: 5, profile: 'production' });
  expect(scenario.stack).toMatchObject({ replication: 'sync', background: { rate: 5 }, profile: 'production' });
});

it('has every option in the manual', () => {
  const page = readFileSync(join(packageRoot(), 'docs/guides/library.md'), 'utf8');
  expect(ALL_OPTIONS.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});
