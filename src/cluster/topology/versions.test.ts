import { describe, expect, it } from 'vitest';
import { scenarioFrom } from '../../scenario/file/load.js';
import { resolveStack } from './resolve-stack.js';
import { requireVersions, versionProblems } from './versions.js';

const stackOf = (stack: object) => resolveStack({ topology: 'haproxy', profile: 'fast', ...stack });
const problemsOf = async (stack: object) => {
  return versionProblems(await stackOf(stack)).map(({ message }) => message);
};

describe('the versions of a stack', () => {
  it('refuse settings that their Patroni would ignore', async () => {
    const failsafe = { settings: { failsafeMode: true } };
    expect(await problemsOf({ ...failsafe, suite: 'bullseye' })).toEqual([
      'expected Patroni 3.0 or later for failsafe_mode: true, got 2.0.2',
    ]);
    expect(await problemsOf({ ...failsafe, suite: 'bookworm' })).toEqual([]);
    expect(await problemsOf({ replication: 'quorum', versions: { patroni: 'bookworm' } })).toHaveLength(1);
    expect(await problemsOf({ replication: 'quorum', suite: 'bookworm', versions: { patroni: 'forky' } })).toEqual([]);
  });

  it('refuse a logical subscriber that their PostgreSQL cannot serve', async () => {
    const logical = (suite: string, subscriberSlot = 'permanent') =>
      problemsOf({ topology: 'logical', suite, settings: { subscriberSlot } });
    expect(await logical('bullseye')).toEqual([
      'expected Patroni 2.1 or later for slot: permanent, got 2.0.2',
      'expected PostgreSQL 15 or later for slot: permanent, got 13',
    ]);
    expect(await logical('bookworm')).toEqual([]);
    expect(await logical('bookworm', 'failover')).toEqual([
      'expected PostgreSQL 17 or later for slot: failover, got 15',
    ]);
    expect(await logical('trixie', 'guarded')).toEqual([]);
  });

  it('refuse an upgrade to a release that is not newer than their own', async () => {
    const patroni = (suite: string, more: object = {}) => problemsOf({ suite, patroniUpgrade: 'trixie', ...more });
    expect(await patroni('bookworm')).toEqual([]);
    expect(await patroni('trixie')).toEqual(['expected a later release than trixie for patroniUpgrade, got trixie']);
    expect(await patroni('forky')).toEqual(['expected a later release than forky for patroniUpgrade, got trixie']);
    expect(await patroni('forky', { versions: { patroni: 'bookworm' } })).toEqual([]);
    expect(await patroni('trixie', { patroniSource: '../patroni' })).toEqual([]);
    const postgresql = (from: string) =>
      problemsOf({ suite: 'forky', versions: { postgresql: from }, postgresqlUpgrade: 'trixie' });
    expect(await postgresql('bookworm')).toEqual([]);
    expect(await postgresql('trixie')).toEqual([
      'expected a later release than trixie for postgresqlUpgrade, got trixie',
    ]);
  });

  it('skip a run whose versions the command line chose', async () => {
    const stack = await stackOf({ suite: 'bullseye', settings: { failsafeMode: true } });
    expect(() => requireVersions(stack)).toThrow(/3\.0 or later for failsafe_mode/);
  });

  it('are refused where a scenario names them itself', async () => {
    const scenario = {
      name: 'old',
      title: 'old',
      stack: { suite: 'bullseye', settings: { failsafeMode: true } },
      expect: { leader: 'stays', writeOutage: 'none' },
    } as const;
    await expect(scenarioFrom(scenario, { checksVersions: true })).rejects.toThrow(/scenario old:\d+:\d+: .*failsafe/);
    await expect(scenarioFrom(scenario)).resolves.toBeDefined();
  });
});
