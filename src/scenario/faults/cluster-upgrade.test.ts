import { expect, it } from 'vitest';
import type { TargetSituation } from './define-fault.js';
import { clusterUpgradeProblems } from './families.js';
import { blueGreenUpgrade } from './kinds/blue-green-upgrade.js';

it('an upgrade of the cluster needs a release to go to, and the leader', () => {
  const without = { role: 'patroni', settings: {} } as TargetSituation;
  const problems = clusterUpgradeProblems({ target: 'any-replica' }, without);
  expect(problems.map(({ key }) => key)).toEqual(['fault', 'target']);
  const packages = { suite: 'bookworm', postgresqlUpgrade: 'trixie' };
  const withRelease = { role: 'patroni', settings: { packages } } as TargetSituation;
  expect(clusterUpgradeProblems({ target: 'leader' }, withRelease)).toEqual([]);
});

it('an upgrade by logical replication needs WAL for it', () => {
  const packages = { suite: 'bookworm', postgresqlUpgrade: 'trixie' };
  const situation = (passThrough: object) =>
    ({ role: 'patroni', settings: { packages, passThrough } }) as TargetSituation;
  const step = { fault: 'blue-green-upgrade', target: 'leader' } as const;
  expect(blueGreenUpgrade.problems?.(step, situation({ postgresql: {} }))).toHaveLength(1);
  expect(blueGreenUpgrade.problems?.(step, situation({ postgresql: { wal_level: 'logical' } }))).toEqual([]);
});
