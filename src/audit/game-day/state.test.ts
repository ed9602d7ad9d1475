import { expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { configurationOf, readingOf, serverOf } from '../../cluster/state/testing/reading.js';
import { describeProject } from '../../targets/find/describe.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { onHosts } from '../../targets/ssh/effects.js';
import type { DrillHost } from '../../targets/ssh/hosts.js';
import { planBlocks, shownPlanOf, type ShownPlan } from './plan-page.js';
import { planDrills } from './plan.js';
import { lackingNames } from '../../targets/shared/stakes.js';
import { toLines } from '../../verdict/report/document/terminal.js';
import { predictStuckMembers } from './forecast.js';
import { STAYS_OUT } from '../../rules/rule.js';

/** The plan for three hosts, each with a member and etcd. */
async function planFor(state: StateReading, consent: string[] = [], drills?: string): Promise<ShownPlan> {
  const programs = (['patroni', 'etcd'] as const).map((name) => ({
    ...{ name, argv: [name], unit: `${name}.service`, dataDirectory: '/data' },
  }));
  const hosts = state.members.map(({ name }, index): DrillHost => ({
    ...{ name, ref: { via: 'ssh', id: name }, addresses: [`192.0.2.${index}`], sshPort: 22, programs },
    ...{ ports: [], notEnabled: [], others: { onHost: [], inDcs: [] } },
  }));
  const ports = new Map([['postgres', { host: '127.0.0.1', port: 1, container: 5433 }]]);
  const nodes = hosts.flatMap(({ name, ref, addresses: [ip = ''] }) => [
    { name, role: 'patroni', ref, ip, ports, program: programs[0] },
    { name: `${name}-etcd`, role: 'etcd', ref, ip, ports: new Map(), program: programs[1] },
  ]) as StackNode[];
  const login = { user: 'postgres', password: '', database: 'postgres', needsTls: false };
  const description = describeProject({ name: 'staging', file: '', options: '' }, { nodes, routes: {} }, login);
  const target = onHosts({ hosts, dcsAddresses: ['192.0.2.9'] }, consent);
  const found = { scope: 'staging', nodes, description, settings: {}, ignored: [], target } as unknown as FoundProject;
  const members = (state.dcs?.members ?? []).map((member) => ({ ...member, state: '' }));
  const request = { seed: 1, startedAt: '2026-03-01T09:30:00.000Z', drills };
  return shownPlanOf(await planDrills(found, { members, leader: 'db1', state }, undefined, request));
}

const SPARE_LEADER = ['replica-patroni-kill', 'replica-postmaster-kill', 'replica-kill', 'replica-network-loss'];

const tables = (...names: string[]): StateReading =>
  readingOf({
    db1: { unlogged: names.map((name) => ({ kind: 'table', database: 'shop', name, owner: null, count: 1 })) },
  });

it('leaves out every drill that can empty an unlogged table, and says how to consent', async () => {
  const { drills, leftOut, objectives, state } = await planFor(tables('cache'));
  expect(drills.map(({ name }) => name)).toEqual(SPARE_LEADER);
  expect(leftOut.find(({ name }) => name === 'switchover')?.reason).toBe('More consent is needed.');
  expect(lackingNames(state)).toEqual(['table:shop.cache']);
  expect(objectives.filter(({ state }) => state === 'open')).toEqual([]);
});

it.each(['table:shop.cache', 'table:*'])('runs them with %s, and tells its rows from other writes', async (name) => {
  const plan = await planFor(tables('cache'), ['staging', name], 'switchover,leader-kill,replica-kill,leader-stop');
  expect(plan.state.filter(({ consent }) => consent)).toMatchObject([
    { consent: 'table:shop.cache', lacksConsent: false },
  ]);
  const text = planBlocks(plan)
    .flatMap((block) => toLines(block, { width: 80, color: false }))
    .join('\n');
  expect(text).toMatch(/replica-kill .* kept\n.*switchover .* kept\*\n[^]*leader-kill .* can lose\n/);
  expect(text).toMatch(/In all drills but replica-kill:\n.*cache/);
});

it('takes the consent for one table for no other, and shortens a long list', async () => {
  const listLacking = async (state: StateReading): Promise<string[]> =>
    lackingNames(
      (await planFor(state, ['staging', 'table:shop.a'], 'switchover')).state.filter((one) => one.lacksConsent),
    );
  expect(await listLacking(tables('a', 'ab'))).toEqual(['table:shop.ab']);
  expect(await listLacking(tables('b', 'c', 'd', 'e', 'f', 'g'))).toEqual(['table:*']);
});

it('derives from the steps which drills rewind, move the lead, restart a replica, and hit the DCS', async () => {
  const pending = [{ name: 'work_mem', value: '9MB', needsRestart: true }];
  const state = readingOf(
    { db3: { configuration: configurationOf({ pending, alterSystem: { work_mem: '9MB' } }) } },
    { scheduledSwitchover: { at: 'noon' } },
  );
  const plan = await planFor({ ...state, dcsUsers: { names: ['billing'] } });
  const drillsOf = (name: string) => plan.state.find(({ consent }) => consent === name)?.drills ?? [];
  const sparing = (name: string) =>
    [...new Set([...plan.drills.map((one) => one.name), ...plan.state.flatMap(({ drills }) => drills)])]
      .filter((drill) => !drillsOf(name).includes(drill))
      .sort();
  expect(drillsOf('alter-system:work_mem').toSorted()).toEqual([
    ...['leader-diverged', 'leader-kill', 'leader-network-loss', 'patroni-freeze', 'patroni-kill'],
  ]);
  expect(sparing('scheduled:switchover')).toEqual(['postmaster-kill', ...SPARE_LEADER].toSorted());
  expect(sparing('setting:work_mem')).toEqual(['postmaster-kill', 'replica-network-loss']);
  expect(sparing('billing')).toEqual([
    ...['every-node-leads', 'leader-stop', 'patroni-freeze', 'patroni-kill', 'postmaster-kill'],
    ...['replica-patroni-kill', 'replica-postmaster-kill', 'switchover'],
  ]);
});

it('says which drills can leave a member that needs a reinit, and leaves them out without consent', async () => {
  const state = readingOf({ db1: { server: serverOf({ inRecovery: false, allowsRewind: false }) } });
  const drills = 'switchover,leader-network-loss,leader-diverged';
  const show = (plan: ShownPlan): string =>
    planBlocks(plan)
      .flatMap((block) => toLines(block, { width: 500, color: false }))
      .join('\n');
  const without = await planFor(state, ['staging'], drills);
  expect(without.drills.map(({ name }) => name)).toEqual(['switchover']);
  expect(show(without)).toMatch(
    /at the end\.[^]*pg_rewind cannot work on db1.*patronictl reinit.*Needs consent: reinit/,
  );
  const accepted = await planFor(state, ['staging', 'reinit'], drills);
  expect(accepted.drills).toHaveLength(3);
  expect(show(accepted)).toContain('at the end, unless a member that needs a reinit stops the drills.');
  expect(show(await planFor(readingOf(), ['staging'], drills))).not.toContain('reinit');
});

it('asks for that consent too where a rule knows that a member stays out, but not for a guess', () => {
  const warning = { about: 'hba-rewind', title: 'pg_hba refuses pg_rewind', severity: 'outage', text: '' } as const;
  const known = { ...warning, symptoms: STAYS_OUT };
  expect(predictStuckMembers([known])).toEqual([
    { consent: 'reinit', text: expect.stringContaining('pg_hba refuses pg_rewind (rule hba-rewind)') as string },
  ]);
  expect(predictStuckMembers([warning, { ...known, isGuess: true }])).toEqual([]);
});

it('asks for consent to promote a member under which a route is dead, and says for how long', async () => {
  const routes = [{ route: 'primary.staging.service.consul', leaders: ['db3'], rule: 'consul-service' }];
  const state = { ...readingOf(), deadRoutes: { scope: 'staging', routes } };
  const refused = await planFor(state);
  expect([refused.drills.map(({ name }) => name), lackingNames(refused.state)]).toEqual([
    [...SPARE_LEADER, 'postmaster-kill'],
    ['route:db3'],
  ]);

  const plan = await planFor(state, ['staging', 'route:db3'], 'replica-kill,every-node-leads');
  const text = planBlocks(plan)
    .flatMap((block) => toLines(block, { width: 200, color: false }))
    .join('\n');
  expect(text).toMatch(/replica-kill .* none +kept\n.*every-node-leads .*\n +dead route +≤ \d+ min/);
  expect(text).toContain('While db3 is the leader, clients of primary.staging.service.consul are cut off');
});
