import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { resolveChoices } from '../../commands/request/choices.js';
import { packageRoot } from '../../core/paths.js';
import { inForce } from '../../verdict/judge/testing/in-force.js';
import { prepareJob } from './prepare.js';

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
  [withProxies('count: 1, isRestarted: true'), 'haproxy-kill', { writeOutage: 'any', steps: [{ hold: '100ms' }, {}] }],
  [
    withProxies('count: 1, isRestarted: true, restartDelayMs: 60000'),
    'haproxy-kill',
    { steps: [{ hold: '60000ms' }, {}] },
  ],
  [
    withProxies('count: 1, isRestarted: true, restartDelayMs: 3600000'),
    'haproxy-kill',
    { steps: [{ hold: '10s' }, {}] },
  ],
  [
    withProxies('count: 2, isRestarted: false'),
    'haproxy-kill',
    { steps: [{ target: 'active-haproxy', hold: '10s' }, {}] },
  ],
])('fits a built-in scenario to the stack file "%s": %s', async (text, name, expected) => {
  expect(await prepareOn(text, name)).toMatchObject(expected);
});

async function prepareOnSetup(setup: string, name: string, files: Record<string, string> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'acceptance-'));
  cpSync(join(packageRoot(), 'scenarios/tests/ordinary/setups', setup), folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  const choices = await resolveChoices({ config: [folder], rtoMs: 45_000 }, { log: () => {} });
  const { scenario } = await prepareJob(name, { ...choices, out: '' });
  return JSON.parse(JSON.stringify(scenario)) as typeof scenario;
}

it.each([
  ['Restart=always', { signal: 'kill', hold: '5s' }],
  ['Restart=always\nRestartSec=7', { signal: 'keep-down', hold: '7000ms' }],
  ['Restart=no', { signal: 'keep-down', hold: '10s' }],
])('leaves a killed PgBouncer down for as long as "%s" does', async (lines, step) => {
  const unit = `[Service]\nExecStart=/usr/sbin/pgbouncer /etc/pgbouncer/pgbouncer.ini\n${lines}\n`;
  const scenario = await prepareOnSetup('pgbouncer-behind-haproxy', 'pgbouncer-kill', { 'pgbouncer.service': unit });
  expect(scenario).toMatchObject({ stack: { routes: ['haproxy'] }, steps: [step] });
  expect(scenario.missingPremise).toBeUndefined();
});

it('skips the scenario about the rewind user where the files have none', async () => {
  expect((await prepareOnSetup('three-strict', 'rewind-password-changed')).missingPremise).toContain('pg_rewind');
});
