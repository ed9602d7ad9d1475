import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { prepareDrill } from '../twin/drill-job.js';
import { readInput, type InputOptions } from '../../deployment/input/input.js';
import { objectivesOf, undecidedBy } from '../findings/objectives.js';
import { drillTrials, planAudit } from './plan.js';
import { changedTrial, planChange, prepareChanged } from '../runbook/change.js';
import { OBJECTIVES, replace, writeCluster } from '../../rules/testing/sample.js';
import { assumedWayOf } from './assumed-way.js';
import { hitsEntrance } from '../game-day/entrance.js';

const directory = mkdtempSync(join(tmpdir(), 'entrance-'));
afterAll(() => rmSync(directory, { recursive: true }));

function written(name: string, numbers: readonly number[], text: (number: number) => string): string[] {
  return numbers.map((number) => {
    writeFileSync(join(directory, `${name}${number}`), text(number));
    return join(directory, `${name}${number}`);
  });
}

const sample = writeCluster(directory);
const keepalived = written(
  'lb',
  [1, 2],
  (number) =>
    `vrrp_instance PG {\n interface eth0\n virtual_router_id 51\n priority 10${number}\n virtual_ipaddress {\n 192.0.2.100/24\n }\n}\n`,
);
const vipManager = written(
  'vip',
  [1, 2, 3],
  (number) =>
    `ip: 192.0.2.100\nnetmask: 24\ninterface: eth0\ntrigger-key: /service/shop/leader\ntrigger-value: db${number}\ndcs-type: etcd\ndcs-endpoints: [http://192.0.2.21:2379]\n`,
);

it.for<[string, InputOptions, string[]]>([
  ['keepalived before HAProxies', { ...sample, keepalived }, ['haproxy-kill', 'vip-haproxy-down', 'vip-haproxy-kill']],
  ['vip-manager before HAProxies', { ...sample, vipManager }, ['haproxy-kill']],
  ['vip-manager alone', { patroni: sample.patroni, vipManager }, []],
  ['one HAProxy', sample, ['haproxy-kill']],
])('fails the proxies with %s', async ([, options, expected]) => {
  const plan = await planAudit(await readInput(options), OBJECTIVES);
  expect(plan.drills.filter(hitsEntrance).map(({ name }) => name)).toEqual(expected);
  await Promise.all(drillTrials(plan, plan.drills.filter(hitsEntrance)).map((trial) => prepareDrill(trial, {})));
  expect(assumedWayOf(plan.input)).toBeUndefined();
});

it("places the roles for each loss of a node's host, and alike after the runbook", async () => {
  const onNodes = written(
    'beside',
    [1, 2, 3],
    (number) =>
      `vrrp_instance PG {\n interface eth0\n virtual_router_id 51\n unicast_src_ip 192.0.2.1${number}\n virtual_ipaddress {\n 192.0.2.100/24\n }\n}\n`,
  );
  const input = await readInput({ ...sample, keepalived: onNodes });
  const plan = await planAudit(input, { rtoMs: 20_000 }, 'leader-kill,leader-network-loss,replica-kill');
  const change = await planChange(plan, plan.warnings);
  const placements = plan.drills.map(async (drill) => {
    const { placement } = (await prepareDrill({ ...plan, drill }, {})).scenario;
    expect((await prepareChanged(plan, change, changedTrial(change, drill), {})).scenario.placement).toEqual(placement);
    return placement;
  });
  expect(await Promise.all(placements)).toEqual([
    { target: 'commit-standby', dcsLeader: 'same-host', virtualIp: 'other-host' },
    { target: 'leader', dcsLeader: 'same-host', virtualIp: 'same-host' },
    { target: 'leader', dcsLeader: 'same-host', virtualIp: 'other-host' },
  ]);
});

it('needs both drills for the RTO', async () => {
  const plan = await planAudit(
    await readInput({ ...sample, keepalived }),
    OBJECTIVES,
    '!vip-haproxy-down,!vip-haproxy-kill',
  );
  expect(undecidedBy(plan)).toEqual([{ name: 'rto', reason: 'It needs vip-haproxy-down, vip-haproxy-kill.' }]);
});

it('says that the load takes the list of hosts where no way is given', async () => {
  expect(assumedWayOf(await readInput({ patroni: sample.patroni }))).toBe('hosts');
});

it('runs the twin without the address on an engine that has none, and still reads its files', async () => {
  const files = writeCluster(mkdtempSync(join(directory, 'bound-')), { change: replace('*:5000', '192.0.2.100:5000') });
  const input = { ...(await readInput({ ...files, keepalived })), accepted: { ip_nonlocal_bind: 'it is 1' } };
  const plan = await planAudit({ ...input, whyNoAddress: 'the engine is rootless' }, OBJECTIVES);
  expect(plan.warnings).toEqual((await planAudit(input, OBJECTIVES)).warnings);
  for (const drill of plan.drills.slice(0, 1)) {
    const { scenario, topology } = await prepareDrill({ ...plan, drill }, {});
    expect(Object.values(topology.routes).map(({ router }) => router)).toEqual(['haproxy', 'libpq']);
    expect(scenario.stack.haproxy).toContain('bind 0.0.0.0:5000');
  }
  const [, rpo] = objectivesOf(plan, []);
  expect(rpo?.reason).toContain('the virtual IP, since the engine is rootless');
});
