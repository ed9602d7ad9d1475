import { describe, expect, it } from 'vitest';
import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';
import { withClient } from '../../judge/testing/red-clients.js';

type Expect = Partial<ScenarioInput['expect']>;

// In leaderKill, writes are down for 21.1 s.
describe('--rto', () => {
  it.each<[number, Expect, string, string]>([
    [30_000, {}, 'pass', '<= 30s'],
    [15_000, {}, 'fail', '<= 15s'],
    [15_000, { writeOutage: 'any' }, 'fail', '<= 15s'],
    [15_000, { writeOutage: '< 60s' }, 'fail', '<= 15s'],
    [60_000, { writeOutage: '< 15s' }, 'fail', '< 15s'],
    [60_000, { writeOutage: '> 40s' }, 'fail', '> 40s'],
    [0, {}, 'fail', 'no failed write'],
  ])('of %i ms beside %o is a %s by %s', (rtoMs, own, verdict, expected) => {
    expect(checkOf('write-outage', scenario({ userOptions: { rtoMs } }, own), leaderKill())).toMatchObject({
      verdict,
      expected,
    });
  });

  it('is named as the limit that was missed', () => {
    const { reason } = checkOf('write-outage', scenario({ userOptions: { rtoMs: 15_000 } }), leaderKill());
    expect(reason).toContain('but --rto allows at most 15.0 s');
  });

  it('leaves the predicted bounds in force', () => {
    const slow = leaderKill({ config: { patroni: { ttlMs: 5000, loopWaitMs: 1000, retryTimeoutMs: 1000 } } });
    expect(checkOf('write-outage', scenario({ userOptions: { rtoMs: 60_000 } }), slow).verdict).toBe('fail');
  });

  it.each<[number, Expect['clients'], string]>([
    [35_000, {}, 'inconclusive'],
    [25_000, {}, 'fail'],
    [25_000, { shop: { outage: 'any' } }, 'fail'],
    [35_000, { all: { outage: '< 25s' } }, 'fail'],
  ])('of %i ms is not met by a client that was down for 30 s, until the heal, beside %o', (rtoMs, clients, verdict) => {
    const result = judge(scenario({ userOptions: { rtoMs } }, { clients }), withClient().events());
    expect(result.checks.filter((check) => check.verdict !== 'pass').map(({ name }) => name)).toEqual(['clients']);
    expect([result.verdict, result.userOptions]).toEqual([verdict, { rtoMs }]);
  });

  it('is missed by a connection that is never answered, as in an audit', () => {
    const event = { kind: 'untimed-connect', unc: 0, src: 'load', port: 'write', outcome: 'unanswered' } as const;
    const hung = leaderKill().add({ ...event, startMs: 12_000, t: AT.drain });
    expect(checkOf('never-answered', scenario({ userOptions: { rtoMs: 30_000 } }), hung).verdict).toBe('fail');
  });
});

describe('--rpo', () => {
  it.each<[number, Expect, string]>([
    [0, { lostWrites: '>= 0' }, 'fail'],
    [0, { lostWrites: '>= 1' }, 'fail'],
    [0, { lostWrites: 0, knownHazards: 'pass' }, 'fail'],
    [5000, { lostWrites: 0 }, 'fail'],
  ])('of %i ms beside %o, with 5 lost writes, is a %s', (rpoMs, own, verdict) => {
    expect(checkOf('lost-writes', scenario({ userOptions: { rpoMs } }, own), leaderKill({ lost: 5 })).verdict).toBe(
      verdict,
    );
  });

  it('holds for a client that may lose writes by the scenario', () => {
    const own = { clients: { shop: { lost: 'any' } } } as const;
    expect(checkOf('clients', scenario({}, own), withClient({ lost: 2 })).verdict).toBe('pass');
    expect(checkOf('clients', scenario({ userOptions: { rpoMs: 0 } }, own), withClient({ lost: 2 })).verdict).toBe(
      'fail',
    );
  });

  it('says that asynchronous replication does not guarantee what one run has met', () => {
    const result = judge(scenario({ userOptions: { rpoMs: 0 } }), leaderKill().events());
    expect(result.verdict).toBe('pass');
    expect(JSON.stringify(result)).toContain('another failover can lose writes');
  });
});
