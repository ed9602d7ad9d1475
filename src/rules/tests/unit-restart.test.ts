import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { downtimeMs } from '../../cluster/topology/twin/unit.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { applyRules } from '../question/apply-rules.js';
import { readWay, WAYS } from '../testing/ways.js';

const UNIT = '[Service]\nExecStart=/usr/bin/patroni /etc/patroni.yml\nKillMode=process\nRestart=on-failure\n';
const WATCHDOG = 'watchdog: { mode: required }\n';

/** Returns what the files say before a run. `lines` begin at line 5 of Patroni's unit. */
async function weigh(lines: string, { name = 'patroni-kill', patroni = 'watchdog: { mode: "off" }\n', set = {} } = {}) {
  const input = await readWay(WAYS.nodes, [
    ['db', /$/, patroni],
    ['db.service', '', `${UNIT}${lines}\n`],
  ]);
  const { filesSay, stack } = await loadToRun(await findScenario(name), {
    userStack: { ...input.stack, settings: { ...input.stack.settings, ...set }, file: 'cluster' },
    userOptions: { rtoMs: 90_000 },
    consultRules: (one) => applyRules(one, input),
  });
  const unit = stack.layout?.nodes['patroni1']?.unit;
  const ruling = filesSay?.warnings.filter(({ rule, rulesOut }) => rule.startsWith('unit-') && rulesOut) ?? [];
  return {
    downMs: unit && downtimeMs(unit),
    rulesOut: ruling.map(({ rulesOut, at }) => `${rulesOut} ${basename(at ?? '')}`),
    asks: filesSay?.doubts.flatMap(
      ({ reason, affects }) => (affects.length > 0 && /db\.service:\d+/.exec(reason)) || [],
    ),
    untested: filesSay?.untested.flatMap(({ rule }) => rule ?? []),
  };
}

it.each([
  ['ExecStartPre=/bin/sleep 45', 45_100, 5],
  ['ExecStartPre=-/bin/sh -c "mkdir -p /run/postgresql && sleep 0.5m; sleep 1"', 31_100, 5],
  ['ExecStartPre=/bin/sleep 10\nExecCondition=/usr/bin/env sleep 11s', 21_100, 6],
  ["ExecStart=\nExecStart=/bin/bash -c 'sleep 40; exec /usr/bin/patroni /etc/patroni.yml || exit 1'", 40_100, 6],
  ['RestartPreventExitStatus=1 SIGKILL', Infinity, 5],
  ['RestartPreventExitStatus=KILL\nRestartForceExitStatus=KILL', Infinity, 5],
  ['SuccessExitStatus=SIGKILL', Infinity, 5],
])('%j leaves a second primary', async (lines, downMs, line) => {
  expect(await weigh(lines)).toMatchObject({ downMs, rulesOut: [`one-primary db.service:${line}`], asks: [] });
});

it.each([
  ['ExecStartPre=/bin/sleep 3', 3100],
  ['ExecStartPre=/bin/sleep 45\nExecStartPre=', 100],
  [
    'ExecStartPre=-/usr/bin/sudo /sbin/modprobe softdog\nExecStartPre=-/usr/bin/sudo /bin/chown postgres /dev/watchdog',
    100,
  ],
  ["ExecStartPre=-+/bin/sh -c 'test -e /dev/watchdog || /sbin/modprobe softdog'", 100],
  ['ExecStartPost=/bin/sleep 45\nExecStop=/bin/sleep 45', 100],
  ['RestartPreventExitStatus=9 SIGABRT', 100],
  ['Restart=no\nRestartForceExitStatus=SIGKILL', 100],
  ['Restart=always\nSuccessExitStatus=SIGKILL', 100],
])('%j restarts Patroni in time', async (lines, downMs) => {
  expect(await weigh(lines)).toMatchObject({ downMs, rulesOut: [], asks: [] });
});

it.each([
  'ExecStartPre=/usr/local/bin/wait-for-etcd',
  "ExecStartPre=/bin/sh -c 'until ping -c1 gateway; do sleep 1; done'",
  'ExecStartPre=/bin/sleep $DELAY',
  'ExecStartPre=/bin/bash /opt/prepare.sh',
])('%j is a question, but only where Patroni is killed', async (lines) => {
  expect(await weigh(lines)).toMatchObject({ rulesOut: [], asks: ['db.service:5'] });
  expect(await weigh(lines, { name: 'leader-kill' })).toMatchObject({ asks: [] });
});

it.each([
  [10, ['one-primary db.service:5']],
  [5, []],
  [4, []],
])(
  "a watchdog with a margin of 5 s and a loop_wait of %i s leaves a dead Patroni's node %j",
  async (loopWait, rulesOut) => {
    const set = { ttl: 30, loopWait, synchronousMode: false };
    expect(await weigh('Restart=no', { patroni: WATCHDOG, set })).toMatchObject({ rulesOut });
  },
);

it.each([
  ['BindsTo', { rulesOut: ['rto db.service:6'], asks: [] }],
  ['Requires', { rulesOut: [], asks: ['db.service:6'] }],
  ['Wants', { rulesOut: [], asks: [] }],
])('%s=etcd.service beside failsafe mode gives %j', async (key, expected) => {
  const asked = { name: 'etcd-quorum-loss', set: { failsafeMode: true } };
  expect(await weigh(`[Unit]\n${key}=network.target etcd.service`, asked)).toMatchObject(expected);
});

it('names a unit that requires etcd as not tested by the loss of one member', async () => {
  expect((await weigh('[Unit]\nRequires=etcd.service', { name: 'etcd-leader-loss' })).untested).toContain('unit-tied');
});
