import { describe, expect, it } from 'vitest';
import { judge } from './judge.js';
import { history } from './testing/history.js';
import { AT, leaderKill, scenario, steady, STEADY_SCENARIO } from './testing/cases.js';

describe('a leader that was killed', () => {
  const result = judge(scenario({}, { rejoin: { means: 'rewind' } }), leaderKill().events());

  it('passes', () => {
    expect(result.checks.filter((check) => check.verdict !== 'pass')).toEqual([]);
    expect(result).toMatchObject({ verdict: 'pass', cause: null, interrupted: false });
  });
  it('has its outage, its new leader and the return of the old one', () => {
    expect(result).toMatchObject({
      timings: { writeOutageMs: 21_110 },
      writes: { lost: 0 },
      leader: { before: 'patroni1', after: 'patroni2' },
      rejoin: { node: 'patroni1', means: 'rewind', ms: 5500 },
      splitBrain: { staleWrites: 0 },
    });
  });
  it('has all milestones, and phases that add up to T8 − T0', () => {
    const { milestones, phases } = result.timings;
    expect(Object.keys(milestones).sort()).toEqual(['T0', 'T1', 'T2', 'T3', 'T4', 'T5', 'T6', 'T7', 'T8', 'T9']);
    const { rejoin, ...outage } = phases;
    const sum = Object.values(outage).reduce((total, phase) => total + phase.measuredMs, 0);
    expect(sum).toBeCloseTo(AT.firstAck - AT.killed, 6);
    expect(rejoin?.measuredMs).toBe(AT.streaming - AT.healed);
  });
});

it('lets ttl begin anew where etcd loses its leader, too', () => {
  const longest = (times: { injecting: number; effective: number }) => {
    const builder = leaderKill().fault({ fault: 'kill', target: 'dcs-leader', node: 'etcd1', injection: 2 }, times);
    return judge(scenario(), builder.events()).timings.writeOutagePredicted?.maxMs;
  };
  expect(longest({ injecting: AT.killed + 4_900, effective: AT.killed + 5_000 })).toBe(27_010 + 5_000 + 3_000);
  // Once the key was gone it makes no difference.
  expect(longest({ injecting: AT.keyGone + 100, effective: AT.keyGone + 200 })).toBe(27_010);
});

it('finds nothing where nothing happened', () => {
  const result = judge(STEADY_SCENARIO, steady().events());
  expect(result.checks.filter((check) => check.verdict !== 'pass')).toEqual([]);
  expect(result).toMatchObject({ verdict: 'pass', timings: { writeOutageMs: 0, readOutageMs: 0 } });
});

describe('what a run costs beside its fault', () => {
  const recovered = {
    kind: 'waited',
    t: 24_000,
    unc: 0,
    src: 'runner',
    what: 'recovered',
    fromMs: 20_000,
    reached: true,
    saw: '',
  } as const;
  const run = (expect: Parameters<typeof scenario>[1], after = '1s') => {
    const phases = history()
      .phase('bring-up', 0)
      .phase('steady', 6_000)
      .phase('faults', 10_000)
      .phase('recover', 20_000);
    const events = phases.add(recovered).phase('tear-down', 30_000).phase('tear-down', 31_000).events();
    return judge(scenario({ after }, expect), events).harness;
  };

  it('is bring-up, steadying, checks and tear-down, and not what it watches for', () => {
    expect(run({}).overheadMs).toBe(31_000 - 10_000 - 4_000);
    expect(run({}, '4s').overheadMs).toBe(31_000 - 10_000 - 4_000 - 3_000);
  });
  it('is without the bring-up where the scenario is about that', () => {
    expect(run({ bootstrap: 'clean' }).overheadMs).toBe(31_000 - 6_000 - 10_000 - 4_000);
  });
});
