import { expect, it } from 'vitest';
import { writeTree, type Tree } from '../../deployment/sources/testing/write-tree.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import { OBJECTIVES, sampleText } from '../testing/sample.js';
import { listUntestedParts } from '../weigh/untested.js';
import { expectFixed } from '../testing/make-fix.js';

const NODES = Object.fromEntries(['db1.yml', 'db2.yml', 'db3.yml'].map((name) => [name, sampleText(name)]));
const read = (tree: Tree): Promise<Input> => readInput({ paths: [writeTree({ ...NODES, ...tree })] });

it.each([
  ['pgpool.conf', "backend_hostname0 = '192.0.2.11'\n", ['way']],
  ['pool.toml', '[pools.shop.shards.0]\nservers = [["192.0.2.11", 5432, "primary"]]\n', ['way']],
  ['nginx.conf', 'stream {\n  upstream db {\n    server 192.0.2.11:5432;\n  }\n}\n', ['way']],
  ['nginx.conf', 'http {\n  upstream web {\n    server 192.0.2.11:8080;\n  }\n}\n', []],
  ['pgpool.conf.sample', "backend_hostname0 = '192.0.2.11'\n", []],
])('has an untested part only for a proxy of PostgreSQL (%s, %#)', async (name, text, parts) => {
  expect(listUntestedParts(await read({ [name]: text })).map(({ affects }) => affects)).toEqual(parts);
});

const UNIT = '[Service]\nExecStart=/usr/sbin/pgbouncer /etc/pgbouncer/pgbouncer.ini\n';
const POOLED = {
  'haproxy.cfg': sampleText('haproxy.cfg').replaceAll(':5432', ':6432'),
  'pgbouncer.ini': '[databases]\n* = host=127.0.0.1\n[pgbouncer]\nlisten_addr = *\n',
};

it.each<[string, Tree, string[]]>([
  ['no Restart', { 'pool.service': UNIT }, ['pool.service:2']],
  ['Restart=on-success', { 'pool.service': `${UNIT}Restart=on-success\n` }, ['pool.service:3']],
  ['Restart=on-failure', { 'pool.service': `${UNIT}Restart=on-failure\n` }, []],
  ['a drop-in that restarts', { 'pool.service': UNIT, 'pool.service.d/a.conf': '[Service]\nRestart=always\n' }, []],
])("reads PgBouncer's unit with %s", async (_what, units, places) => {
  const input = await read({ ...POOLED, ...units });
  const warnings = (await warningsOf(input, OBJECTIVES)).filter((one) => one.about === 'single-proxy' && !one.isGuess);
  expect(warnings.map(({ cause }) => cause && placeOf(input, cause)?.replace(/.*\//, ''))).toEqual(places);
});

it('has a fix for a unit that does not restart PgBouncer', async () => {
  await expectFixed({
    setup: UNIT,
    audit: async (unit) =>
      (await warningsOf(await read({ ...POOLED, 'pool.service': unit }), OBJECTIVES)).filter(({ isGuess }) => !isGuess),
    rule: 'single-proxy',
    steps: {
      'set `Restart=on-failure` under [Service] in the unit of PgBouncer, and run `systemctl daemon-reload`': (unit) =>
        `${unit}Restart=on-failure\n`,
    },
  });
});

it.each<[string, Tree, object | undefined]>([
  ['no unit', {}, undefined],
  ['no Restart', { 'pool.service': UNIT }, { isRestarted: false }],
  ['Restart=always', { 'pool.service': `${UNIT}Restart=always\n` }, { isRestarted: true, restartDelayMs: 100 }],
  [
    'RestartSec in a drop-in',
    { 'pool.service': `${UNIT}Restart=on-abort\n`, 'pool.service.d/a.conf': '[Service]\nRestartSec=1min 5s\n' },
    { isRestarted: true, restartDelayMs: 65_000 },
  ],
  [
    'a sleep before its start',
    { 'pool.service': `${UNIT}Restart=always\nExecStartPre=/bin/sleep 20\n` },
    { isRestarted: true, restartDelayMs: 20_100 },
  ],
  ['a script before its start', { 'pool.service': `${UNIT}Restart=always\nExecStartPre=/opt/wait\n` }, undefined],
  [
    'no restart after SIGKILL',
    { 'pool.service': `${UNIT}Restart=always\nRestartPreventExitStatus=SIGKILL\n` },
    { isRestarted: false },
  ],
  ['a RestartSec that is no time', { 'pool.service': `${UNIT}Restart=always\nRestartSec=soon\n` }, undefined],
])('gives the twin the restart of a proxy with %s', async (_what, units, expected) => {
  const { stack } = await read({ ...POOLED, ...units });
  expect(stack.layout?.proxies?.pgbouncer).toEqual(expected && { count: expect.any(Number) as number, ...expected });
});
