import { describe, expect, it } from 'vitest';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import { readStoredRun } from '../stored-run.js';

describe('a leader that is frozen for longer than ttl, and is expected to stay', () => {
  const { scenario, events } = readStoredRun('trials/leader-stalls-past-ttl');
  const result = judge(scenarioSchema.parse(scenario), events);
  const [cause] = result.causes ?? [];
  const findRow = (name: string): string | undefined => cause?.state?.rows.find(({ of }) => of === name)?.text;

  it('does not take a failed health check for the moment at which the server came up', () => {
    expect(findRow('haproxy')).toBe('patroni1 is UP');
  });

  it('shows the writes that hung at that moment apart from the errors that came later', () => {
    expect(findRow('clients')).toMatch(/^\d+ writes wait.*; later, 212 /);
  });

  it("does not quote vip-manager's periodic status", () => {
    const quoted = result.decisions?.excerpt?.lines.filter(({ isRoutine }) => !isRoutine);
    expect(quoted?.filter(({ program }) => program === 'other')).toEqual([]);
  });

  it('names the timer that has cost the leader its key', () => {
    expect(cause?.observed).toContain('`ttl`');
  });
});

it('does not blame ttl for a leader that has demoted itself before its key expired', () => {
  const { scenario, events } = readStoredRun('leader-network-loss');
  const asked = { leader: 'stays', writeOutage: 'any', lostWrites: '>= 0' };
  const { causes } = judge(scenarioSchema.parse({ ...scenario, expect: asked }), events);
  expect(causes?.[0]?.check).toBe('leader');
  expect(causes?.[0]?.observed).toBeUndefined();
});
