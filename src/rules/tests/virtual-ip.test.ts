import { expect, it } from 'vitest';
import { openDeployedFiles } from '../../cluster/source/file-system.js';
import type { Launch, SourceHost } from '../../cluster/source/source.js';
import { isHarmless, type Change } from '../../cluster/topology/changes.js';
import { importSource } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import type { Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { warningsOf } from '../weigh/configuration.js';
import type { Input, InputOptions } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import { auditFiles, edit, makeFix } from '../testing/make-fix.js';
import { WAY_STEPS } from '../testing/way-steps.js';
import { readWay, replaceIn, WAYS } from '../testing/ways.js';

const add = (line: string, file = 'k'): Replacement => [file, 'state BACKUP', `$&\n${line}`];
const runAs = (line: string): Replacement => ['k', 'script_user root', line];
const script = (text: string): Replacement[] => [
  ['k', /script ".*"/, 'script /etc/c.sh'],
  ['c.sh', '', text],
];
const CURL = 'curl -sf http://127.0.0.1:8008/primary';
const MASTER = script(`${CURL} | grep -q '"role": "master"'`);
const PGREP: Replacement = ['k', 'killall -0', 'pgrep -x'];
const HMAC = add('auth_hmac {\nkey 1 CANARY\n}');
const UNIT: Replacement[] = [
  ['vip', /^(.*): (.*)\n/gm, ' --$1=$2'],
  ['vip', /^/, '[Service]\nExecStart=/usr/bin/vip-manager'],
];
const patroni = (release: string): InputOptions => ({ running: { patroni: release } });

/** Lists the warnings about the virtual IP, then the names of the untested parts of the client path. */
async function summarize(input: Input): Promise<string> {
  const warnings = (await warningsOf(input, { rtoMs: 60_000 }))
    .filter(({ about, rulesOut }) => about === 'virtual-ip' || (about === 'slow-failover' && rulesOut))
    .map(
      ({ cause, restsOn, rulesOut, severity }) =>
        `${cause && placeOf(input, cause)?.split('/').at(-1)} ${restsOn ? 'undecided' : rulesOut ? 'fails' : severity}`,
    );
  const untested = (input.stack.changes ?? []).filter((one: Change) => one.affects === 'way' && !isHarmless(one));
  return [...warnings, ...new Set(untested.map(({ name }) => name))].join(', ');
}

it.for<[string, keyof typeof WAYS, Replacement[], string, InputOptions?]>([
  ["Bash's syntax in Bash", 'keepalived', script(`#!/bin/bash\n${CURL} &>/dev/null`), ''],
  ["Bash's syntax in sh", 'keepalived', script(`#!/bin/sh\n${CURL} &>/dev/null`), 'script'],
  ['a script with CRLF', 'keepalived', script(`#!/bin/bash\r\n${CURL}\r\n`), 'script'],
  ['a signal without root', 'balancers', [runAs('script_user checker')], 'script_user'],
  ['pgrep without root', 'balancers', [runAs('script_user checker'), PGREP], ''],
  ['script security without a user', 'balancers', [runAs('enable_script_security'), PGREP], 'script_user'],
  ['a notify script', 'balancers', [add('notify_master /opt/chat')], 'notify_master'],
  ['one file for two balancers', 'balancers', [['k2', /.*/s, '']], 'keepalived-copies'],
  ['equal auth_hmac', 'keepalived', [HMAC], ''],
  ['auth_hmac that differs', 'keepalived', [HMAC, ['k2', '1 CANARY', '$&2']], 'auth_hmac'],
  [
    'a delay that keepalived clears',
    'keepalived',
    [
      ['k', 'weight 0', 'weight 50'],
      ['k', 'BACKUP', 'MASTER\npreempt_delay 200'],
    ],
    '',
  ],
  ['a token in a URL', 'keepalived', [['k', '/primary', '/CANARY/primary?key=CANARY']], ''],
  ['the old role with Patroni 4', 'keepalived', MASTER, 'k1.conf:5 fails', patroni('4.0.7')],
  ['the old role with Patroni 3', 'keepalived', MASTER, 'k1.conf:5 advice', patroni('3.3.2')],
  ['the old role with an unknown release', 'keepalived', MASTER, 'k1.conf:5 undecided, script'],
  ['a path that contains "leader"', 'askers', [['vip', '/leader', '/db/CANARY/leader']], ''],
  ['an endpoint without a scheme', 'askers', [['vip2', 'http://', '']], 'vip2.yml:5 fails'],
  ['a path without a slash', 'askers', [['vip2', '/leader', 'leader']], 'vip2.yml:6 fails'],
  [
    'the slash in the endpoint',
    'askers',
    [
      ['vip', '/leader', 'leader'],
      ['vip', '8008', '8008/'],
    ],
    '',
  ],
  ['flags in a unit', 'managers', UNIT, ''],
  ['a wrong flag in a unit', 'managers', [...UNIT, ['vip3', 'shop', 'other']], 'vip3.yml:2 fails'],
  [
    'a DCS for which the image has no release',
    'managers',
    [['vip', 'type: etcd', 'type: consul']],
    'vip1.yml:4 fails, vip-manager',
  ],
])('judges %s', async ([, way, planted, expected, options]) => {
  const input = await readWay(WAYS[way], planted, options);
  expect(await summarize(input)).toBe(expected);
  expect(JSON.stringify(input.stack)).not.toContain('CANARY');
});

const STEPS = {
  ...WAY_STEPS,
  'write `netmask` as a plain number of bits, and restart vip-manager': edit(['vip', /netmask.*/, 'netmask: 24']),
  'write `interval` as a plain number of milliseconds, and restart vip-manager': edit(['vip', '2s', '2000']),
  "set `interface` in the instance to the host's interface in the network of the address, and restart keepalived": edit(
    add('interface eth0', 'k2'),
  ),
};

it.for<[keyof typeof WAYS, Replacement, string]>([
  ['managers', ['vip2', ': 24', ': 255.255.0.0'], 'vip2.yml:2 fails'],
  ['managers', ['vip', /$/, 'interval: 2s'], 'vip1.yml:8 fails'],
  ['keepalived', ['k2', 'interface eth0', ''], 'k2.conf:9 fails'],
])('finds and fixes a program that does not start: %s %j', async ([way, planted, expected]) => {
  const input = await readWay(WAYS[way], [planted]);
  expect(await summarize(input)).toBe(expected);
  const [setup, before] = [{ texts: replaceIn(WAYS[way], [planted]) }, await warningsOf(input, {})];
  expect(await makeFix({ setup, before, rule: 'virtual-ip', audit: auditFiles, steps: STEPS })).toHaveLength(1);
});

/** Reads the balancers as a source that knows their hosts, and has rendered both files from one template. */
async function readDeployed(planted: Replacement[], facts: Partial<SourceHost> = {}): Promise<Input> {
  const { source } = (await readWay(WAYS.balancers, planted)).imported ?? expect.unreachable();
  const launches = source.launches.map((one, index): Launch => {
    const files = one.files.map(({ text }) => ({ path: 'k.j2', text, renderedBy: 'Ansible' as const }));
    const host = { name: `lb${index}`, addresses: [], ...facts };
    return one.program === 'keepalived' ? { ...one, host, files, fileSystem: openDeployedFiles([]) } : one;
  });
  const imported = await importSource({ ...source, launches });
  return { stack: await parseImported(imported, {}), imported };
}

it.for<[string, Replacement[], Record<string, number>, string]>([
  ['no default user', [runAs('')], {}, ''],
  ['the default user', [runAs('')], { keepalived_script: 990 }, 'script_user'],
  ['no such user', [runAs('script_user checker'), PGREP], {}, 'script_user'],
  ['the user for script security', [runAs('enable_script_security'), PGREP], { keepalived_script: 990 }, ''],
  [
    'an unknown value',
    [
      ['k1', 'int 1', 'int 2'],
      ['k2', 'int 1', 'int {{ vault }}'],
    ],
    {},
    'advert_int',
  ],
])('judges known hosts with %s', async ([, planted, users, expected]) => {
  expect(await summarize(await readDeployed(planted, { userIds: new Map(Object.entries(users)) }))).toBe(expected);
});

it("takes ip_nonlocal_bind from the host's kernel", async () => {
  const { imported } = await readDeployed([], { sysctls: new Map([['net.ipv4.ip_nonlocal_bind', 0]]) });
  expect(imported?.deployment.virtualIp.controllers.map((one) => one.allowsNonlocalBind)).toEqual([false, false]);
});
