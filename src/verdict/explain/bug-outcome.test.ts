import { expect, it } from 'vitest';
import { failingRun } from '../report/testing/example.js';
import { hasFailed, outcomeOf } from './bug-outcome.js';

const bug = { fails: ['convergence'] };

it('counts a failure only in a check that the bug turns red', () => {
  const { checks } = failingRun().result;
  const other = checks.map((check) => ({ ...check, verdict: 'fail' as const, name: 'misroutes' }));
  const own = other.map((check, index) => (index === 0 ? { ...check, name: 'convergence' } : check));
  const found = { verdict: 'fail' } as const;
  const excused = own.map((check) => ({
    ...check,
    verdict: 'inconclusive' as const,
    doubts: [{ kind: 'load' as const, reason: 'busy' }],
  }));
  expect(outcomeOf({ verdict: 'pass', checks }, bug)).toBe('passed');
  expect(outcomeOf({ verdict: 'fail', checks: own }, bug)).toBe('reproduced');
  expect(outcomeOf({ verdict: 'fail', checks: other }, bug)).toBe('unclear');
  expect(outcomeOf({ verdict: 'inconclusive', checks: excused }, bug)).toBe('unclear');
  expect(outcomeOf({ verdict: 'inconclusive', checks: excused.map((check) => ({ ...check, found })) }, bug)).toBe(
    'onBusyMachine',
  );
  const busy = {
    verdict: 'inconclusive' as const,
    checks: excused.map((check) => ({ ...check, found })),
  };
  expect(hasFailed(busy, bug)).toBeNull();
  expect(hasFailed({ verdict: 'fail', checks: other }, bug)).toBeNull();
  expect(hasFailed({ verdict: 'fail', checks: other })).toBe(true);
  expect(hasFailed({ verdict: 'pass', checks }, bug)).toBe(false);
});
