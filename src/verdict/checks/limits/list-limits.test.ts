import { describe, expect, it } from 'vitest';
import { Comparison } from '../../../core/comparison.js';
import { readSettings } from '../../../scenario/file/adapt.js';
import { findScenario, loadScenarios } from '../../../scenario/file/find.js';
import { scenarioSchema, type Scenario } from '../../../scenario/file/schema.js';
import { onUsersCluster, type Shape } from '../../../scenario/file/testing/users-cluster.js';
import { loadToRun, type Choices } from '../../../scenario/file/to-run.js';
import { analyse } from '../analyse.js';
import { indexFacts } from '../../measure/events/facts.js';
import { judge } from '../../judge/judge.js';
import { frozenLeader, leaderKill } from '../../judge/testing/cases.js';
import { inForce } from '../../judge/testing/in-force.js';
import { applyWithoutOptions } from './apply-limits.js';
import { listLimits } from './list-limits.js';
import { makeWorstCase } from '../../../scenario/file/worst-case.js';

const FAILSAFE: Shape = { settings: { failsafeMode: true } };
const SYNC: Shape = { settings: { synchronousMode: true } };
const BY_MODE = { sync: 0, async: 'bounded' };
const RTO = { userOptions: { rtoMs: 45_000 } };
const CONFIG: Choices = { userStack: scenarioSchema.shape.stack.parse({ file: 'patroni.yml' }) };
const SERVICE = { app: 'true', appUrl: 'http://127.0.0.1:8000/' };

const events = leaderKill().events();
const facts = indexFacts(events);
const load = async (name: string, choices: Choices) => loadToRun(await findScenario(name), choices);
const asJson = (value: unknown): object => JSON.parse(JSON.stringify(value)) as object;

it.each<[string, Shape, object]>([
  ['etcd-quorum-loss', FAILSAFE, { writeOutage: 'promised', readOnly: 'replicas', lostWrites: 0 }],
  ['etcd-quorum-loss', {}, { leader: 'any', readOnly: 'everywhere', lostWrites: 0 }],
  ['etcd-leader-loss', {}, { leader: 'stays', writeOutage: 'none' }],
  ['etcd-leader-loss', { dcsMembers: 1 }, { leader: 'any', writeOutage: 'promised' }],
  ['leader-etcd-cut', FAILSAFE, { leader: 'any', writeOutage: 'promised' }],
  ['leader-stop', FAILSAFE, { leader: 'changes', lostWrites: 0, rejoin: { means: 'any', within: '10min' } }],
  ['rewind-off', {}, { rejoin: { means: 'any' } }],
  ['postmaster-kill', { settings: { primaryStartTimeout: 0 } }, { leader: 'any', writeOutage: 'predicted' }],
  ['sync-leader-kill', {}, { lostWrites: BY_MODE }],
  ['sync-switchover', {}, { lostWrites: 0 }],
  ['planted/async-loss', {}, { lostWrites: 0 }],
  ['replica-kill', {}, { writeOutage: 'none' }],
  ['replica-kill', SYNC, { writeOutage: 'promised' }],
  ['replica-kill', { sharesHosts: true }, { writeOutage: 'promised', leader: 'stays' }],
  ['leader-replicas-cut', SYNC, { writeOutage: 'any', leader: 'stays' }],
  ['all-replicas-lost', { sharesHosts: true }, { writeOutage: 'any', readOutage: 'any', timeline: 'any' }],
  ['async-lag-limit', {}, { leader: 'any', writeOutage: 'any', lostWrites: BY_MODE }],
  ['cpu-starvation', {}, { staleWrites: 0 }],
  ['patroni-freeze', { isCompose: true }, { staleWrites: 0 }],
])('%s on %j expects %j', async (name, shape, expected) => {
  expect({ readOnly: null, ...asJson(inForce(await onUsersCluster(name, shape)).expect) }).toMatchObject(expected);
});

it('says what was replaced and why, and drops advice for another course', async () => {
  const { adapted, act } = inForce(await onUsersCluster('etcd-quorum-loss', FAILSAFE));
  expect(act).toBeUndefined();
  expect(adapted).toContainEqual({
    why: 'The leader loses its DCS, and failsafe_mode is on',
    what: expect.stringMatching(
      /^readOnly is replicas instead of everywhere; writeOutage is promised instead of/,
    ) as string,
  });
});

describe('two primaries in patroni-freeze', () => {
  const frozen = frozenLeader().events();
  const judgeStale = async (choices: Choices, history = frozen) =>
    judge(await load('patroni-freeze', choices), history).checks.find(({ name }) => name === 'stale-writes')?.verdict;

  it.each<[string, Choices]>([
    ['a configuration', CONFIG],
    ['a changed setting', { settings: { ttl: 25 } }],
    ['a limit', RTO],
  ])('fail with %s, and one primary passes', async (_what, choices) => {
    expect([await judgeStale(choices), await judgeStale(choices, events)]).toEqual(['fail', 'pass']);
  });

  it('are demanded on our own stack', async () => {
    expect([await judgeStale({}), await judgeStale({}, events)]).toEqual(['pass', 'fail']);
  });
});

describe('each built-in scenario', { timeout: 120_000 }, () => {
  const listComparisons = (value: unknown): Comparison[] => {
    if (value instanceof Comparison) return [value];
    return typeof value === 'object' && value !== null ? Object.values(value).flatMap(listComparisons) : [];
  };

  it('demands no harm when the user asks, and is unchanged by a setting that it has already', async () => {
    for (const { scenario, file } of await loadScenarios()) {
      for (const asked of [{ isBuiltIn: true }, { userOptions: { rpoMs: 1000 } }] as const) {
        const { watchdogResets: _resets, ...limits } = inForce({ ...scenario, ...asked }).expect;
        expect(
          listComparisons(limits).filter((one) => !one.holds(0)),
          file,
        ).toEqual([]);
        expect([limits.staleWrites.holds(1), limits.rejoin === 'never'], file).toEqual([false, false]);
      }
      if (scenario.stack.versions) continue;
      const same = await loadToRun(file, { settings: { ttl: (await readSettings(scenario)).ttl } });
      if (scenario.acceptance) makeWorstCase(scenario);
      expect([inForce(same).expect, same.steps], file).toEqual([scenario.expect, scenario.steps]);
    }
  });
});

describe("the user's RTO", () => {
  const findOwnLimit = (scenario: Scenario) =>
    String(applyWithoutOptions(scenario, listLimits(scenario, facts))?.scenario.expect.writeOutage);

  it('is the only limit on the outage of another configuration', async () => {
    expect(findOwnLimit(await load('leader-kill', { ...CONFIG, ...RTO }))).toBe('any');
  });

  it('holds beside the prediction on our own stack', async () => {
    expect(findOwnLimit(await load('leader-kill', RTO))).toBe('predicted');
  });

  it('is about the cluster too where we built a flaw into it for a service', async () => {
    const { limits, scenario } = analyse(await load('clients-frozen-leader', { ...SERVICE, ...RTO }), events);
    expect(asJson(scenario.expect)).toMatchObject({ staleWrites: 0, clients: { all: { outage: '<= 45s' } } });
    expect(limits.writeOutage?.isOption).toBe(true);
  });

  it("is about the user's cluster too where the service runs on that", async () => {
    const scenario = await load('clients-frozen-leader', { ...CONFIG, ...SERVICE, ...RTO });
    expect(asJson(inForce(scenario).expect)).toMatchObject({ staleWrites: 0, writeOutage: '<= 45s' });
  });
});
