import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOfProject, type ProjectDescription } from '../../cluster/topology/project.js';
import { adaptToCluster } from './adapt.js';
import { checkScenario } from './check.js';
import { findScenario, loadScenarios } from './find.js';
import { parseScenario } from './load.js';
import { scenarioSchema, type Scenario } from './schema.js';
import { onUsersCluster, usersStack, type Shape } from './testing/users-cluster.js';

const FAILSAFE: Shape = { settings: { failsafeMode: true } };
const SYNC: Shape = { settings: { synchronousMode: true } };
const BY_MODE = { sync: 0, async: 'bounded' };

function written({ steps, expect: expected, after }: Scenario): object {
  const holds = steps.flatMap((step) => ('hold' in step ? step.hold : []));
  return JSON.parse(JSON.stringify({ readOnly: null, ...expected, holds, after })) as object;
}

it.each<[string, Shape, object]>([
  [
    'etcd-quorum-loss',
    FAILSAFE,
    { leader: 'stays', writeOutage: '< 5s', timeline: 'same', readOnly: null, after: '30s' },
  ],
  ['etcd-quorum-loss', {}, { writeOutage: 'any', readOnly: 'everywhere', lostWrites: 0, holds: ['49s'], after: '1s' }],
  ['etcd-quorum-loss', { settings: { ttl: 20, loopWait: 1, retryTimeout: 3 } }, { holds: ['30s'] }],
  ['etcd-quorum-loss-failsafe', {}, { leader: 'any', timeline: 'any', readOnly: 'everywhere' }],
  ['etcd-quorum-loss-failsafe', FAILSAFE, { writeOutage: '< 5s', holds: ['49s'] }],
  ['etcd-leader-loss', {}, { leader: 'stays', writeOutage: 'none', holds: ['15s'] }],
  ['etcd-leader-loss', { dcsMembers: 1 }, { readOnly: 'everywhere', holds: ['48s'] }],
  ['leader-etcd-cut', FAILSAFE, { leader: 'stays', holds: ['48s'] }],
  ['leader-etcd-cut-failsafe', {}, { leader: 'changes', writeOutage: 'predicted', lostWrites: BY_MODE }],
  ['leader-etcd-cut-failsafe-switchover', {}, { writeOutage: 'promised', timeline: 'any' }],
  ['leader-stop', FAILSAFE, { leader: 'changes', lostWrites: 0, rejoin: { means: 'any' }, after: '1s' }],
  ['rewind-off', {}, { rejoin: { means: 'any' } }],
  ['postmaster-kill', { settings: { primaryStartTimeout: 0 } }, { leader: 'changes', timeline: '+1' }],
  ['postmaster-kill-immediate-failover', {}, { leader: 'stays', lostWrites: 0, holds: ['48s'] }],
  ['sync-leader-kill', {}, { lostWrites: BY_MODE }],
  ['sync-switchover', {}, { lostWrites: 0 }],
  ['planted/async-loss', {}, { lostWrites: 0 }],
  ['replica-kill', {}, { writeOutage: 'none' }],
  ['replica-kill', SYNC, { writeOutage: 'promised' }],
  ['replica-kill', { sharesHosts: true }, { writeOutage: 'promised', leader: 'stays' }],
  ['leader-replicas-cut', SYNC, { writeOutage: 'any', leader: 'stays' }],
  ['all-replicas-lost', { sharesHosts: true }, { writeOutage: 'any', readOutage: 'any', timeline: 'any' }],
  ['async-lag-limit', {}, { leader: 'any', writeOutage: 'any', lostWrites: BY_MODE }],
  ['patroni-freeze', {}, { staleWrites: 0 }],
  ['cpu-starvation', {}, { staleWrites: 0 }],
  ['patroni-freeze', { isCompose: true }, { staleWrites: '>= 1' }],
  ['patroni-freeze', { ...SYNC, isCompose: true }, { staleWrites: 0 }],
])('%s on %j expects %j', async (name, shape, expected) => {
  expect(written(await onUsersCluster(name, shape))).toMatchObject(expected);
});

it('says what was adapted and why, and drops advice for another course', async () => {
  const { adapted, act } = await onUsersCluster('etcd-quorum-loss', FAILSAFE);
  expect(act).toBeUndefined();
  expect(adapted).toContainEqual({
    why: 'failsafe_mode is on, so the leader has to go on without the DCS',
    what: 'writeOutage is < 5s instead of > 10s; timeline is same instead of any; readOnly is unchecked instead of everywhere',
  });
});

it("leaves the expectations of a user's file as written, unless they are those of the built-in one", async () => {
  const builtIn = parse(readFileSync(await findScenario('etcd-quorum-loss'), 'utf8')) as { expect: object };
  const load = async (change: object): Promise<Scenario> =>
    (await parseScenario(stringify({ ...builtIn, ...change }), 'my.yaml', { userStack: usersStack(FAILSAFE) }))
      .scenario;
  for (const change of [{ name: 'mine' }, { expect: { ...builtIn.expect, lostWrites: '< 2' }, isBuiltIn: true }]) {
    const own = await load(change);
    expect(written(own)).toMatchObject({ writeOutage: '> 10s', readOnly: 'everywhere', holds: ['30s'] });
    expect([own.adapted, own.isBuiltIn]).toEqual([undefined, undefined]);
  }
  expect(written(await load({ load: { writesPerSecond: 20 } }))).toMatchObject({ writeOutage: '< 5s' });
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
      await adaptToCluster(scenario, project, original);
      const context = { topology: topologyOfProject(project), profile };
      const issues = (one: Scenario) => checkScenario(one, context).map(({ path }) => path.join());
      expect(issues({ ...original, stack }), file).toEqual(expect.arrayContaining(issues(scenario)));
      expect(copyOf(scenario).expect, file).toEqual(scenario.expect);
    }
  }
});
