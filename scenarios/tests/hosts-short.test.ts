import { expect, it } from 'vitest';
import { drill, troubleOf, withLab } from './support/lab.js';

it("a drill over SSH shows the two primaries of Debian's patroni@.service, and leaves the lab whole", () =>
  withLab({ name: 'short', unit: 'patroni@' }, async (lab) => {
    const { verdict, cause, checks, versions } = await drill(lab, 'patroni-kill');
    const verdicts = Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));
    expect(verdict).toBe('fail');
    expect(verdicts).toMatchObject({
      'stale-writes': 'fail',
      'fault-effective': 'pass',
      'nothing-left-behind': 'pass',
    });
    expect(cause).toContain('patroni@17-staging.service has Restart=no');
    expect(versions['haproxy']).toMatch(/^\d+\.\d+\.\d+$/);
    await expect.poll(() => troubleOf(lab), { timeout: 30_000, interval: 1000 }).toEqual([]);
  }));
