import { describe, expect, it } from 'vitest';
import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { judge } from '../judge.js';
import { AT, leaderKill, scenario } from '../testing/cases.js';
import { checkOf } from '../testing/check-of.js';
import { history } from '../testing/history.js';

const worstCase = (rtoMs: number, change: Partial<ScenarioInput> = {}) =>
  scenario({ isWorstCase: true, userOptions: { rtoMs }, ...change }, { writeOutage: 'any' });

describe("the unused part of HAProxy's interval", () => {
  // Writes are down for 21.1 s. HAProxy may need 5 s after the key was taken, and has needed 1.1 s.
  const lucky = () => leaderKill({ config: { haproxy: { downinterMs: 4000, fastinterMs: 1000, rwRise: 2 } } });

  it.each([
    [26_000, 'pass'],
    [24_000, 'fail'],
  ])('counts towards an RTO of %i ms', (rtoMs, verdict) => {
    const result = judge(worstCase(rtoMs), lucky().events());
    expect([result.verdict, result.timings.worstCase?.outageMs]).toEqual([verdict, expect.closeTo(25_000, -2)]);
    expect(result.headline).toMatch(/down for 21\.1 s \(25\.0 s with the worst timing of HAProxy's checks, /);
  });

  it('counts in a drill as well', () => {
    const drill = scenario({}, { writeOutage: '<= 24s', drill: { isRto: true } });
    expect(checkOf('write-outage', drill, lucky()).verdict).toBe('fail');
  });

  it("does not count in the user's own scenario", () => {
    expect(checkOf('write-outage', worstCase(24_000, { isWorstCase: undefined }), lucky()).verdict).toBe('pass');
  });

  it('is nothing where HAProxy has taken all its time', () => {
    const slow = leaderKill({ config: { haproxy: { downinterMs: 500, fastinterMs: 500, rwRise: 2 } } });
    expect(judge(worstCase(21_500), slow.events()).timings.worstCase).toBeUndefined();
  });
});

it.each([
  [30_000, 'pass'],
  [15_000, 'fail'],
])('counts the time for which a cut-off leader still took our writes towards an RTO of %i ms', (rtoMs, verdict) => {
  const steps = [{ fault: 'partition', target: 'leader', hold: 'until-failover' }, { heal: 'all' }];
  const [backMs, healing] = [AT.killed + 21_000, AT.killed + 23_000];
  const cut = history()
    .start()
    .config()
    .phase('steady', AT.steady)
    .keyPut(500, 'patroni1')
    .acks({ from: AT.steady + 10, to: AT.killed + 12_000 })
    .fault(
      { fault: 'partition', target: 'leader', node: 'patroni1' },
      { injecting: AT.killed - 50, effective: AT.killed, healing, healed: healing + 500 },
    )
    .fails({ from: AT.killed + 12_005, to: backMs })
    .keyDelete(AT.keyGone)
    .keyPut(AT.keyTaken, 'patroni2')
    .acks({ from: backMs, to: healing + 8000, node: 'patroni2', timeline: 2 })
    .loopDelay({ from: 0, to: healing + 8000 })
    .phase('drain', healing + 8000);
  expect(checkOf('write-outage', worstCase(rtoMs, { steps } as Partial<ScenarioInput>), cut).verdict).toBe(verdict);
});

describe('an outage that the heal ends', () => {
  const fault = { fault: 'kill', target: 'leader', node: 'patroni1' };
  /** patroni2 is promoted, but acknowledges nothing until patroni1 is back. */
  const healedAt = (healing: number) =>
    history()
      .start()
      .config({ patroni: { synchronousMode: true, synchronousModeStrict: true } })
      .phase('steady', AT.steady)
      .keyPut(500, 'patroni1')
      .acks({ from: AT.steady + 10, to: AT.killed })
      .fault(fault, { injecting: AT.killed - 50, effective: AT.killed, healing, healed: healing + 500 })
      .fails({ from: AT.killed + 5, to: healing + 3000 })
      .keyDelete(AT.keyGone)
      .keyPut(AT.keyTaken, 'patroni2')
      .acks({ from: healing + 3000, to: healing + 8000, node: 'patroni2', timeline: 2 })
      .loopDelay({ from: 0, to: healing + 8000 })
      .phase('drain', healing + 8000)
      .finalReads(healing + 9000, 2, 'patroni2')
      .phase('tear-down', healing + 9500)
      .leftovers(healing + 9600);

  it('is endless, and misses any RTO', () => {
    const { checks, headline, timings } = judge(worstCase(600_000), healedAt(45_000).events());
    expect(checks.find(({ name }) => name === 'write-outage')).toMatchObject({ verdict: 'fail', measured: /^endless/ });
    expect([headline, timings.isEndless]).toEqual([expect.stringContaining('(an endless outage)'), true]);
  });

  it('decides nothing if Patroni had no time to act', () => {
    expect(checkOf('write-outage', worstCase(600_000), healedAt(20_000)).verdict).toBe('inconclusive');
  });

  it('is only an outage if the fault is meant to be brief', () => {
    const steps = [{ fault: 'kill', target: 'leader', hold: '5s' }, { heal: 'all' }] as ScenarioInput['steps'];
    expect(checkOf('write-outage', worstCase(600_000, { steps }), healedAt(15_000)).verdict).toBe('pass');
  });
});
