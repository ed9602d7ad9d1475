import { expect, it } from 'vitest';
import { judge } from '../judge/judge.js';
import { scenario } from '../judge/testing/cases.js';
import { FAULT_MS, timeOutage } from '../judge/testing/timed-outage.js';
import { findCheck } from './index.js';

/** The DCS fails for `holdMs`. The leader demotes itself 5 s before the heal, and takes writes 2 s after it. */
function findVerdict(holdMs: number, limits: object, { nodes = ['etcd1', 'etcd2'] } = {}) {
  const step = { fault: 'pause', target: 'dcs-majority', hold: `${holdMs}ms` };
  const [first, ...others] = nodes;
  const times = { lastWrite: holdMs - 5000, firstWrite: holdMs + 2000, healing: holdMs };
  const run = timeOutage({ step, node: first, keyGone: null, ...times });
  run.log(FAULT_MS + times.lastWrite, 'patroni1', 'demoting');
  const [injecting, healing] = [FAULT_MS, FAULT_MS + holdMs];
  for (const node of others)
    run.fault({ ...step, node, injection: 2 }, { injecting, effective: injecting + 1, healing, healed: healing + 500 });
  const expected = { leader: 'stays', timeline: 'any', ...limits } as const;
  const { checks } = judge(scenario({ steps: [step, { heal: 'all' }] }, expected), run.events());
  return findCheck(checks, 'write-outage')?.verdict;
}

it.each([
  [35_000, { writeOutage: '< 10s' }, 'fail'],
  [35_000, { writeOutage: '<= 35s' }, 'fail'],
  [35_000, { writeOutage: '< 36s' }, 'pass'],
  [35_000, { writeOutage: '< 10s', beforeHeal: 'any' }, 'pass'],
  // So brief a fault gives the cluster no time to act.
  [9000, { writeOutage: '< 8s' }, 'inconclusive'],
  [9000, { writeOutage: '< 10s' }, 'pass'],
])('an outage of 7 s that only the heal ends after %i ms, with %j: %s', (holdMs, limits, verdict) => {
  expect(findVerdict(holdMs, limits)).toBe(verdict);
});

it('leaves it undecided where the cluster might still have acted', () => {
  expect(findVerdict(35_000, { writeOutage: '< 10s' }, { nodes: ['etcd1'] })).toBe('inconclusive');
});
