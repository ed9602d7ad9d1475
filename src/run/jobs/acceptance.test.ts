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
  [withUnit('restart: always, killMode: process'), 'patroni-kill', { leader: 'stays', writeOutage: '< 50s' }],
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

async function prepareOnSetup(setup: string, name: string, files: Record<string, string> = {}, rtoMs = 45_000) {
  const folder = mkdtempSync(join(tmpdir(), 'acceptance-'));
  cpSync(join(packageRoot(), 'scenarios/tests/ordinary/setups', setup), folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  const choices = await resolveChoices({ config: [folder], rtoMs }, { log: () => {} });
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

it.each([
  ['Restart=always\nRestartSec=12', '17s', []],
  ['Restart=always\nRestartSec=22', '27s', ['leader']],
  ['Restart=always\nRestartSec=60', '65s', ['leader']],
  ['Restart=always\nRestartSec=600', '48s', ['leader']],
  ['Restart=no', '48s', ['leader']],
])('leaves a killed Patroni down for as long as "%s" does, and advises a restart', async (lines, hold, kinds) => {
  const unit = `[Service]\nExecStart=/usr/bin/patroni /etc/patroni/patroni.yml\nKillMode=process\n${lines}\n`;
  const { steps, departures, filesSay } = await prepareOnSetup(
    'two-synchronous',
    'patroni-kill',
    { 'patroni.service': unit },
    20_000,
  );
  expect([steps[0].hold, departures.map(({ kind }) => kind)]).toEqual([hold, kinds]);
  const likely = filesSay.warnings.filter(({ isLikelyMiss }) => isLikelyMiss).map(({ rule }) => rule);
  expect(likely).toEqual(kinds.length > 0 ? ['unit-no-restart'] : []);
});

it('skips the scenario about the rewind user where the files have none', async () => {
  expect((await prepareOnSetup('three-strict', 'rewind-password-changed')).missingPremise).toContain('pg_rewind');
});
