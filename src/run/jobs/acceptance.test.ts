import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { selectScenarios } from '../../scenario/file/select.js';
import { inForce } from '../../verdict/judge/testing/in-force.js';
import { prepareJob } from './prepare.js';

const names = await selectScenarios({ names: [], all: false, tag: 'acceptance' });

async function prepareOn(text: string, name: string): Promise<object> {
  const stack = join(mkdtempSync(join(tmpdir(), 'acceptance-')), 'stack.yaml');
  writeFileSync(stack, text);
  const { scenario } = await prepareJob(name, { out: '', stack });
  return JSON.parse(JSON.stringify({ ...inForce(scenario).expect, steps: scenario.steps })) as object;
}

const withUnit = (unit: string) => `layout: { nodes: { patroni1: { unit: { ${unit} } } } }`;
const withProxies = (proxies: string) => `layout: { proxies: { haproxy: { ${proxies} } } }`;

it.each([
  ['settings: { failsafeMode: true }', 'etcd-quorum-loss', { writeOutage: 'promised' }],
  ['settings: { primaryStartTimeout: 0 }', 'postmaster-kill', { leader: 'any' }],
  ['replication: sync', 'replica-kill', { writeOutage: 'promised' }],
  ['replication: sync', 'replica-postgres-stop', { writeOutage: 'promised' }],
  ['profile: production', 'dcs-returns-to-replicas', { steps: [{}, {}, { wait: '39s' }, {}] }],
  ['profile: production', 'switchover', { rejoin: { means: 'any', within: '10min' } }],
  ['patroni: { postgresql: { use_pg_rewind: false } }', 'leader-network-loss', { rejoin: { means: 'any' } }],
  [withUnit('restart: no, killMode: mixed'), 'patroni-kill', { leader: 'any', steps: [{ hold: '29s' }] }],
  [withUnit('restart: always, killMode: mixed'), 'patroni-kill', { leader: 'any', steps: [{ hold: '15s' }] }],
  [withUnit('restart: always, killMode: process'), 'patroni-kill', { leader: 'stays', writeOutage: '< 52s' }],
  [withProxies('count: 1, isRestarted: false'), 'haproxy-kill', { writeOutage: 'none' }],
  [withProxies('count: 1, isRestarted: true'), 'haproxy-kill', { writeOutage: 'any' }],
])('fits a built-in scenario to the stack file "%s": %s', async (text, name, expected) => {
  expect(await prepareOn(text, name)).toMatchObject(expected);
});

it.each(['nodes: 2', 'topology: consul'])('has no row of the acceptance test that "%s" lacks', async (text) => {
  expect(await Promise.all(names.map((name) => prepareOn(text, name)))).toHaveLength(19);
});
