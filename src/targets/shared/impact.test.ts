import { expect, it } from 'vitest';
import { buildScenario, buildStaging } from '../ssh/testing/staging.js';
import { IN_PROJECT } from '../compose/effects.js';
import { impactOf, type Situation } from './impact.js';

const SITUATION: Situation = { leader: 'db1', keySafeMs: 10_000, failsafeMode: false, primaryStartTimeoutMs: 300_000 };
const ALL = ['db1', 'db2', 'db3'];
const NOTHING = {
  ...{ movesLead: false, rewinds: false, crashesLeader: false, hitsDcs: false },
  ...{ restarts: [], reloads: [], disconnects: [], replaces: [] },
};
const restarting = (names: string[]) => ({ restarts: names, reloads: names, disconnects: names });
const HANDOVER = { movesLead: true, ...restarting(ALL) };
const FAILOVER = { ...HANDOVER, rewinds: true, replaces: ALL };
const signal = (target: string, process: string, sent: string) => ({ fault: 'process', target, process, signal: sent });
const operation = (name: string, target: string) => ({ fault: 'operation', operation: name, target });
const CUT = { fault: 'partition', target: 'leader' };

it.each<[string, object[], object]>([
  ['a wait', [{ wait: '1s' }], {}],
  ['a handover to the leader', [{ lead: 'db1' }], {}],
  ['a handover to a replica', [{ lead: 'db2' }], { ...HANDOVER, handsOverTo: ['db2'] }],
  ['a switchover', [operation('switchover', 'leader')], HANDOVER],
  ['a forced failover', [operation('failover', 'leader')], FAILOVER],
  ['a reload', [operation('reload', 'db2')], { reloads: ['db2'] }],
  ['a stop of the leader', [{ fault: 'stop', target: 'leader' }], HANDOVER],
  ['a stop of a replica', [{ fault: 'stop', target: 'any-replica' }], restarting(['db2', 'db3'])],
  ['a stop of the synchronous standby', [{ fault: 'stop', target: 'sync-standby' }], restarting(['db2', 'db3'])],
  ['a crash of the leader', [{ fault: 'kill', target: 'leader' }], { ...FAILOVER, crashesLeader: true, hitsDcs: true }],
  ['a crash of a replica', [{ fault: 'kill', target: 'db2' }], { ...restarting(['db2']), hitsDcs: true }],
  ['a crash of PostgreSQL', [signal('leader', 'postmaster', 'kill')], { ...restarting(['db1']), crashesLeader: true }],
  ['a frozen Patroni of a replica', [signal('db2', 'patroni', 'stop')], { disconnects: ['db2'] }],
  ['a stop of a DCS member', [{ fault: 'stop', target: 'db2-etcd' }], { ...HANDOVER, hitsDcs: true }],
  [
    "a crash of the DCS member's host, which has the leader",
    [{ fault: 'kill', target: 'db1-etcd', wholeHost: true }],
    { ...FAILOVER, crashesLeader: true, hitsDcs: true },
  ],
  [
    "a crash of the DCS member's host, which has a replica",
    [{ fault: 'kill', target: 'db2-etcd', wholeHost: true }],
    { ...FAILOVER, crashesLeader: true, hitsDcs: true },
  ],
  ['a short cut', [{ ...CUT, hold: '9s' }, { heal: 'all' }], { ...HANDOVER, hitsDcs: true }],
  ['a cut that outlasts the key', [{ ...CUT, hold: '10s' }, { heal: 'all' }], { ...FAILOVER, hitsDcs: true }],
  ['a cut that is not healed next', [{ ...CUT, hold: '1s' }, { wait: '1min' }], { ...FAILOVER, hitsDcs: true }],
  ['a cut until the failover', [{ ...CUT, hold: 'until-failover' }], { ...FAILOVER, hitsDcs: true }],
])('knows what %s can do', (_name, steps, impact) => {
  expect(impactOf(buildScenario(steps), buildStaging(), SITUATION)).toEqual({ ...NOTHING, ...impact });
});

it('takes any member for the leader if that is not known', () => {
  const crash = buildScenario([signal('db2', 'postmaster', 'kill')]);
  expect(impactOf(crash, buildStaging(), SITUATION).crashesLeader).toBe(false);
  expect(impactOf(crash, buildStaging(), { ...SITUATION, leader: null }).crashesLeader).toBe(true);
});

it('takes a list of targets for each of its roles', () => {
  const stop = buildScenario([{ fault: 'stop', target: ['leader', 'any-replica'] }]);
  expect(impactOf(stop, buildStaging(), SITUATION)).toEqual({ ...NOTHING, ...HANDOVER });
});

it('takes a frozen Patroni with a watchdog for a crash', () => {
  const programs = [
    { name: 'patroni' as const, argv: ['patroni'], unit: 'patroni.service', watchdog: '/dev/watchdog' },
  ];
  const frozen = buildScenario([signal('db2', 'patroni', 'stop')]);
  expect(impactOf(frozen, buildStaging({ host: { programs } }), SITUATION).restarts).toEqual(['db2']);
});

it('takes a named replica for the leader once an earlier step can have moved the lead', () => {
  const steps = [operation('switchover', 'leader'), { fault: 'kill', target: 'db2' }];
  expect(impactOf(buildScenario(steps), buildStaging(), SITUATION)).toMatchObject({ rewinds: true });
});

it('knows that a fault for replicas spares the leader', () => {
  const kill = buildScenario([{ fault: 'kill', target: 'any-replica' }]);
  expect(impactOf(kill, buildStaging(), { ...SITUATION, leader: null }).movesLead).toBe(false);
});

it('counts the handover to the first leader', () => {
  const scenario = buildScenario([], { stack: { firstLeader: 'db3' } });
  expect(impactOf(scenario, buildStaging(), SITUATION)).toEqual({ ...NOTHING, ...HANDOVER, handsOverTo: ['db3'] });
});

it.each([
  [{ configure: { ttl: 40 } }, ALL],
  [{ waitForLog: 'ready', target: 'db1' }, []],
])('on containers, %j reloads %j', (step, reloads) => {
  const project = { ...buildStaging(), target: IN_PROJECT };
  const scenario = buildScenario([{ waitForLog: 'ready', target: 'db1' }, step]);
  expect(impactOf(scenario, project, SITUATION)).toEqual({ ...NOTHING, reloads });
});

it.each([
  ['db1', true],
  ['db2', false],
])('a proxy whose host also has %s can move the lead: %s', (member, movesLead) => {
  const { nodes, description, target } = buildStaging();
  const ref = { via: 'none', id: member } as const;
  const proxy = { name: 'proxy', role: 'haproxy' as const, ref, ip: '', ports: new Map() };
  const cluster = { nodes: [...nodes, proxy], description, target };
  const scenario = buildScenario([{ fault: 'kill', target: 'proxy', wholeHost: true }]);
  expect(impactOf(scenario, cluster, SITUATION)).toMatchObject({ movesLead, crashesLeader: movesLead });
});
