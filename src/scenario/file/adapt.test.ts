import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOfProject, type ProjectDescription } from '../../cluster/topology/project.js';
import { adaptToConfiguration } from './adapt.js';
import { checkScenario } from './check.js';
import { findScenario, loadScenarios } from './find.js';
import { parseScenario } from './load.js';
import { requirePremise } from './premise.js';
import { scenarioSchema, type Scenario } from './schema.js';
import { listFaults } from './steps.js';
import { onUsersCluster, usersStack, type Shape } from './testing/users-cluster.js';
import { loadToRun, type Choices } from './to-run.js';

const FAILSAFE: Shape = { settings: { failsafeMode: true } };

const listHolds = ({ steps }: Scenario): string[] => listFaults(steps).map(({ hold }) => String(hold));
const load = async (name: string, choices: Choices) => loadToRun(await findScenario(name), choices);
const configure = (stack: object): Choices => ({
  userStack: scenarioSchema.shape.stack.parse({ ...stack, file: 'patroni.yml' }),
});

it.each<[string, Shape, string[], string]>([
  ['etcd-quorum-loss', FAILSAFE, ['49s'], '30s'],
  ['etcd-quorum-loss', {}, ['49s'], '1s'],
  ['etcd-quorum-loss', { settings: { ttl: 20, loopWait: 1, retryTimeout: 3 } }, ['30s'], '1s'],
  ['etcd-leader-loss', {}, ['15s'], '1s'],
  ['etcd-leader-loss', { dcsMembers: 1 }, ['48s'], '1s'],
  ['etcd-leader-freeze', { dcsMembers: 1 }, ['2s'], '1s'],
  ['leader-etcd-cut', FAILSAFE, ['48s'], '30s'],
  ['leader-stop', FAILSAFE, ['until-failover'], '1s'],
  ['postmaster-kill-immediate-failover', {}, ['48s'], '1s'],
])('%s on %j holds for %j, and goes on for %s', async (name, shape, holds, after) => {
  const scenario = await onUsersCluster(name, shape);
  expect([listHolds(scenario), String(scenario.after)]).toEqual([holds, after]);
});

it("leaves a user's file as written, unless it is the built-in one", async () => {
  const builtIn = parse(readFileSync(await findScenario('etcd-quorum-loss'), 'utf8')) as { expect: object };
  const read = async (change: object): Promise<Scenario> =>
    (await parseScenario(stringify({ ...builtIn, ...change }), 'my.yaml', { userStack: usersStack(FAILSAFE) }))
      .scenario;
  const edited = { expect: { ...builtIn.expect, lostWrites: '< 2' }, isBuiltIn: true };
  for (const change of [{ name: 'mine' }, edited, { ...edited, departures: [], isWorstCase: true }]) {
    const own = await read(change);
    expect(listHolds(own)).toEqual(['30s']);
    expect([own.adapted, own.isBuiltIn, own.isWorstCase]).toEqual([undefined, undefined, undefined]);
  }
  expect((await read({ load: { writesPerSecond: 20 } })).isBuiltIn).toBe(true);
});

it('makes no built-in scenario unfit for the cluster, and each can be read again', { timeout: 120_000 }, async () => {
  const strict = { synchronousMode: true, synchronousModeStrict: true, failsafeMode: true, primaryStartTimeout: 0 };
  const stacks = [usersStack(), usersStack({ settings: strict, sharesHosts: true })];
  const copyOf = (scenario: Scenario): Scenario => scenarioSchema.parse(JSON.parse(JSON.stringify(scenario)));
  const profile = await loadProfile('production');
  for (const { scenario: original, file } of await loadScenarios()) {
    for (const stack of stacks) {
      const project = stack.project as ProjectDescription;
      const scenario = { ...copyOf(original), stack };
      await adaptToConfiguration(scenario, original);
      const context = { topology: topologyOfProject(project), profile };
      const issues = (one: Scenario) => checkScenario(one, context).map(({ path }) => path.join());
      expect(issues({ ...original, stack }), file).toEqual(expect.arrayContaining(issues(scenario)));
      expect(copyOf(scenario).departures, file).toEqual(scenario.departures);
      expect(scenario.expect, file).toEqual(original.expect);
    }
  }
});

describe('the premise', () => {
  it.each<[string, object, string]>([
    ['sync-leader-kill', {}, 'synchronous_mode: true'],
    ['strict-leader-kill', { replication: 'sync' }, 'synchronous_mode_strict: true'],
    ['quorum-commit-leader-kill', { replication: 'sync' }, 'synchronous_mode: "quorum"'],
    ['etcd-quorum-loss-failsafe', {}, 'failsafe_mode: true'],
    ['postmaster-kill-immediate-failover', {}, 'primary_start_timeout: 0'],
    ['consul-leader-kill', {}, 'consul'],
    ['rewind-off', {}, 'postgresql.use_pg_rewind: false'],
    ['pair-replica-dcs-cut', {}, '2 nodes'],
  ])('of %s is missing in %j', async (name, stack, missing) => {
    const scenario = await load(name, configure(stack));
    expect(() => requirePremise(scenario)).toThrow(`a cluster with ${missing}, which your configuration does not have`);
  });

  it.each<[string, Choices]>([
    ['sync-leader-kill', configure({ replication: 'quorum' })],
    ['etcd-leader-loss', configure({ profile: 'production' })],
    ['leader-network-loss-production', configure({})],
    ['sync-leader-kill', { settings: { synchronousMode: false } }],
    ['clients-demoted-leader', { ...configure({}), app: 'true', appUrl: 'http://127.0.0.1:8000/' }],
  ])('of %s is no reason to skip it with %j', async (name, choices) => {
    expect((await load(name, choices)).missingPremise).toBeUndefined();
  });

  it('of the acceptance test is missing with default settings only for rows that need more', async () => {
    const all = (await loadScenarios()).filter(({ scenario }) => scenario.tags.includes('acceptance'));
    const fitted = await Promise.all(all.map(({ file }) => loadToRun(file, configure({ profile: 'production' }))));
    const missing = fitted.filter(({ missingPremise }) => missingPremise).map(({ name }) => name);
    expect(missing).toEqual(['leader-site-loss', 'logical-leader-kill', 'other-site-loss', 'replica-falls-behind']);
  });
});

describe('a dead leader', () => {
  const sharing = configure({ layout: { sharedHosts: [['patroni1', 'dcs1']] } });
  const limit = { userOptions: { rtoMs: 30_000 } };

  it.each<[string, string, Choices]>([
    ['with a limit', 'leader-kill', limit],
    ['without a limit', 'leader-kill', {}],
    ['outside the list of failures', 'leader-pause', {}],
  ])('takes its host along %s', async (_when, name, choices) => {
    const { steps, isWorstCase } = await load(name, { ...sharing, ...choices });
    expect([steps[0], isWorstCase]).toEqual([expect.objectContaining({ wholeHost: true }), true]);
  });

  it.each([{}, limit])('is a worst case on our own stack only in the list of failures, with %j', async (choices) => {
    const loaded = await Promise.all(['leader-kill', 'leader-pause'].map((name) => load(name, choices)));
    expect(loaded.map(({ isWorstCase }) => isWorstCase)).toEqual([true, undefined]);
  });

  it('stops alone in an orderly stop', async () => {
    expect((await load('leader-stop', sharing)).steps[0]).not.toHaveProperty('wholeHost');
  });

  it("stops with its host if the user's scenario says so, except on a real cluster", async () => {
    const steps = [{ fault: 'stop', target: 'leader', wholeHost: true, hold: 'until-failover' }] as const;
    const input = { name: 'mine', steps: [...steps], expect: { leader: 'any', writeOutage: 'any' } } as const;
    const own = await loadToRun({ ...input, steps: [...steps] }, sharing);
    expect(own.steps).toMatchObject(steps);
    const stack = usersStack({ sharesHosts: true });
    const context = {
      topology: topologyOfProject(stack.project as ProjectDescription),
      profile: await loadProfile('fast'),
    };
    expect(checkScenario({ ...own, stack }, context).map(({ path }) => path)).toEqual([['steps', 0, 'wholeHost']]);
  });

  it('is hit as written on a real cluster', async () => {
    const choices = { userStack: usersStack({ sharesHosts: true }), ...limit };
    expect((await load('leader-kill', choices)).steps).toEqual((await load('leader-kill', {})).steps);
  });

  it("is hit as written in the user's own scenario", async () => {
    const steps = [{ fault: 'kill', target: 'leader', hold: 'until-failover' }] as const;
    const input = { name: 'mine', steps: [...steps], expect: { leader: 'any', writeOutage: 'any' } } as const;
    const own = await loadToRun({ ...input, steps: [...steps] }, { ...sharing, ...limit });
    expect([own.steps, own.isWorstCase]).toEqual([steps, undefined]);
  });
});
