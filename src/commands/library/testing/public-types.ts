// Assertions about the library's public types. `npm run typecheck` reads this file, but no file of tests.
import type * as library from '../../../index.js';
import type * as helpers from '../../../vitest.js';
import type { ProfileName } from '../spelling.js';

/** The compiler compares these with the type, and a test compares them with the files. */
export const TYPED_PROFILES: Record<Exclude<ProfileName, 'lab-b'>, true> = {
  fast: true,
  production: true,
  reference: true,
};

type Library = typeof library & typeof helpers;

const KILL = { fault: 'kill', target: 'leader' } as const;
const BASE = { name: 'mine', expect: { leader: 'any', writeOutage: 'any' } } as const;

/** Never called: the type check is the test. */
export function acceptValid(
  api: Library,
  cluster: library.TestCluster,
  text: string,
  step: library.StepInput,
): unknown[] {
  return [
    cluster.inject(KILL),
    cluster.inject({ ...KILL, hold: 'until-failover' }),
    cluster.inject({ ...KILL, hold: '1.5 min' }),
    cluster.inject({ ...KILL, hold: text }),
    cluster.inject({ ...KILL, hold: `${text}s` }),
    cluster.step(step),
    cluster.step({ heal: 'all' }),
    api.defineScenario({ ...BASE, steps: [{ ...KILL, hold: '500ms' }, { wait: 'until-recovered' }, { heal: 'all' }] }),
    api.runScenario({ ...BASE, steps: [step], stack: { replication: 'sync' } }, { profile: text, seed: 1 }),
    api.runScenario({ ...BASE, steps: [{ fault: 'kill', target: 'leader', hold: '1s' }, { heal: 'all' }] }),
    api.defineScenario({ ...BASE, stack: { nodes: 2 }, steps: [{ parallel: [{ fault: 'kill', target: 'leader' }] }] }),
    api.runScenario('steady', { seed: 1 }),
    api.startCluster({ profile: process.env['PROFILE'], stack: 'stack.yaml' }),
    api.clusterFixture({ stack: { profile: 'production' } }),
    api.clusterFixture({ name: 'mine' }),
  ];
}

export function refuseMisspelled(api: Library, cluster: library.TestCluster): unknown[] {
  // @ts-expect-error: a letter is missing
  api.scenarioTest({ ...BASE, steps: [{ ...KILL, hold: 'until-failovr' }] });
  // @ts-expect-error: no such profile
  api.scenarioTest('steady', { profile: 'prod' });
  return [
    // @ts-expect-error: a letter is missing
    cluster.inject({ ...KILL, hold: 'until-failovr' }),
    // @ts-expect-error: no such key
    cluster.inject({ ...KILL, held: '5s' }),
    // @ts-expect-error: no such key
    api.runScenario({ ...BASE, steps: [{ fault: 'kill', target: 'leader', held: '5s' }] }),
    // @ts-expect-error: a number without a unit
    cluster.step({ wait: '30' }),
    // @ts-expect-error: no such unit
    cluster.step({ parallel: [KILL, { ...KILL, hold: '30sec' }] }),
    // @ts-expect-error: a letter is missing in the second step
    api.defineScenario({ ...BASE, steps: [{ wait: '1s' }, { ...KILL, hold: 'until-failovr' }] }),
    // @ts-expect-error: no such profile
    api.defineScenario({ ...BASE, stack: { profile: 'prod' } }),
    // @ts-expect-error: no such profile
    api.runScenario('steady', { profile: 'prod' }),
    // @ts-expect-error: no such profile
    api.startCluster({ profile: 'prod' }),
    // @ts-expect-error: no such key
    api.startCluster({ profil: 'fast' }),
    // @ts-expect-error: no such profile
    api.clusterFixture({ profile: 'prod' }),
    // @ts-expect-error: no such profile
    api.clusterFixture({ stack: { profile: 'prod' } }),
  ];
}

export function acceptNamesAndPaths(api: Library, cluster: library.TestCluster, text: string): unknown[] {
  const options: library.ClusterOptions = { rto: text, set: { ttl: 20 } };
  const settings: Record<string, number> = {};
  const own = api.defineScenario({ ...BASE, steps: [KILL], expect: { leader: 'changes', writeOutage: '< 30s' } });
  api.scenarioTest(own, { rto: '30s', rpo: 0 });
  api.scenarioTest('planted/async-loss');
  return [
    api.runScenario('leader-kill'),
    api.runScenario('mine.yaml'),
    api.runScenario('./scenarios/mine'),
    api.runScenario(text, { rto: text, rpo: '0', set: settings }),
    api.runScenario(`${text}-kill`, { set: ['ttl=20,loop_wait=2', text] }),
    api.startCluster(options),
    api.startCluster({ set: { loop_wait: 2, loopWait: 2, use_pg_rewind: true, 'postgresql.parameters.work_mem': 64 } }),
    api.startCluster({ set: 'ttl=20', rto: '1.5min', steady: '500ms', load: { backoff: { max: '2s' } } }),
    api.startCluster({ expect: { writeOutage: '<= 30 s', readOutage: 'none', misroutes: '>= 0', staleWrites: 0 } }),
    api.startCluster({ expect: { lostWrites: { sync: 0, async: 'bounded' }, rejoin: { within: '30s' } } }),
    api.startCluster({ expect: { rejoin: 'rewind', clients: { app: { outage: '<30s', errors: 'any', lost: 0 } } } }),
    cluster.inject({ fault: 'kill', target: 'pg2' }),
    cluster.inject({ fault: 'kill', target: 'db-east' }),
    cluster.inject({ fault: 'kill', target: text }),
    cluster.inject({ fault: 'kill', target: `pg${text}` }),
    cluster.inject({ fault: 'kill', target: ['haproxy2', 'alpha', 'any-replica', { step: 'slow' }] }),
    cluster.inject({ fault: 'partition', target: 'leader', from: 'everyone' }),
    cluster.switchover(),
    cluster.switchover({ candidate: 'pg2' }),
    cluster.measure((call) => call + 1, { name: 'orders', rate: 100, wait: '20s' }),
  ];
}

export function refuseUsualSlips(api: Library, cluster: library.TestCluster, text: string): unknown[] {
  // @ts-expect-error: no such scenario
  api.scenarioTest('leader-kil');
  // @ts-expect-error: a number without a unit
  api.scenarioTest('leader-kill', { rto: '30' });
  return [
    // @ts-expect-error: no such scenario
    api.runScenario('kill-leader'),
    // @ts-expect-error: no such planted bug
    api.runScenario('planted/async-los'),
    // @ts-expect-error: a letter is missing
    cluster.inject({ fault: 'kill', target: 'leadr' }),
    // @ts-expect-error: a letter is wrong
    cluster.inject({ fault: 'kill', target: 'leeder' }),
    // @ts-expect-error: a letter too many
    cluster.inject({ fault: 'kill', target: 'any-replicas' }),
    // @ts-expect-error: two letters are swapped
    cluster.step({ fault: 'kill', target: ['pg1', 'laeder'] }),
    // @ts-expect-error: not our spelling
    cluster.inject({ fault: 'partition', target: 'leader', from: 'allReplicas' }),
    // @ts-expect-error: not our word
    cluster.inject({ fault: 'kill', target: 'primary' }),
    // @ts-expect-error: not our word
    cluster.switchover({ candidate: 'replica' }),
    // @ts-expect-error: a slip in the second step
    api.defineScenario({ ...BASE, steps: [KILL, { fault: 'kill', target: 'Leader' }] }),
    // @ts-expect-error: a key of another fault
    cluster.inject({ ...KILL, delay: '5s' }),
    // @ts-expect-error: no such setting
    api.startCluster({ set: { ttl: 20, loop_wiat: 5 } }),
    // @ts-expect-error: no such setting
    api.runScenario('steady', { set: { tll: 20 } }),
    // @ts-expect-error: no such setting
    api.clusterFixture({ set: 'tll=20' }),
    // @ts-expect-error: no such unit, beside a text that is not known yet
    api.clusterFixture({ rto: '30sec', profile: text }),
    // @ts-expect-error: no such unit
    api.startCluster({ failoverTimeout: '2m' }),
    // @ts-expect-error: a number without a unit
    cluster.inject({ fault: 'latency', target: 'leader', delay: '50' }),
    // @ts-expect-error: a number without a unit
    cluster.measure(() => 1, { wait: '20' }),
    // @ts-expect-error: a bound without a unit
    api.startCluster({ expect: { writeOutage: '< 30' } }),
    // @ts-expect-error: a bound without a comparison
    api.defineScenario({ ...BASE, expect: { leader: 'any', writeOutage: '30s' } }),
    // @ts-expect-error: a bound in words
    api.runScenario({ ...BASE, expect: { leader: 'any', writeOutage: 'under 30s' } }),
    // @ts-expect-error: a count with a unit
    api.clusterFixture({ expect: { misroutes: '< 3s' } }),
    // @ts-expect-error: no such comparison
    api.clusterFixture({ expect: { clients: { app: { outage: '=< 30s' } } } }),
    // @ts-expect-error: no such option
    cluster.measure(() => 1, { rps: 5 }),
    // @ts-expect-error: no such option
    cluster.switchover({ to: 'pg2' }),
  ];
}

export function extendReadyMadeTest({ test, clusterFixture }: Library): void {
  test('has a cluster', ({ cluster }): number => cluster.readOnly.port);
  // @ts-expect-error: a port is a number
  test('has types', ({ cluster }): string => cluster.port);
  test.override({ cluster: clusterFixture({ rto: '30s' }) });
  const shared = test.extend({ cluster: [clusterFixture(), { scope: 'file' }] });
  shared('shares it', ({ cluster }): string => cluster.host);
  shared.beforeAll(({ cluster }): string => cluster.host);
}
