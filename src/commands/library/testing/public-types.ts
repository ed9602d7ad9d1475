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
