import { expect, it } from 'vitest';
import { analyse } from '../../checks/analyse.js';
import { judge } from '../../judge/judge.js';
import { AT, FROZEN_SCENARIO, frozenLeader, leaderKill, scenario } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { tellRun } from '../../judge/testing/tell-run.js';

const withReset = (builder: HistoryBuilder): HistoryBuilder =>
  builder.log(AT.killed + 15_000, 'patroni1', 'watchdog-reset');

it('says that the device is emulated, and when it fired', () => {
  const { details, conditions } = judge(scenario({ stack: { watchdog: true } }), withReset(leaderKill()).events());
  expect(details).toContain('emulated watchdog reset patroni1 15.0 s after');
  expect(conditions.map(({ name }) => name)).toContain('emulated-watchdog');
});

it('counts the rejoin from the boot, unless the fault kept the node out for longer', () => {
  const { rejoin, faults } = judge(scenario(), leaderKill().events());
  const rejoinMs = (afterHealMs: number): number | null => {
    const history = withReset(leaderKill()).log(
      (faults[0]?.healedAtMs ?? 0) + afterHealMs,
      'patroni1',
      'watchdog-boot',
    );
    return judge(scenario(), history.events()).rejoin.ms;
  };
  expect(rejoinMs(500)).toBe((rejoin.ms ?? 0) - 500);
  expect(rejoinMs(-500)).toBe(rejoin.ms);
});

it('expects the timers of a dead leader of a frozen Patroni that was reset', () => {
  const findMode = (history: HistoryBuilder) => analyse(FROZEN_SCENARIO, history.events()).predictions?.mode;
  expect([findMode(frozenLeader()), findMode(withReset(frozenLeader()))]).toEqual(['frozen', 'gone']);
});

it('passes a hazard that the watchdog has closed, and excuses no stale write', () => {
  const hazard = scenario({ hazard: 'Split-brain.' }, { staleWrites: '>= 1' });
  expect(checkOf('stale-writes', hazard, leaderKill()).verdict).toBe('fail');
  expect(checkOf('stale-writes', hazard, withReset(leaderKill())).verdict).toBe('pass');
  expect(checkOf('stale-writes', FROZEN_SCENARIO, withReset(frozenLeader())).reason).toContain('reset it too late');
});

it('suspects no second primary in a node that is silent after its reset', () => {
  const silent = (): HistoryBuilder =>
    frozenLeader()
      .without((event) => event.kind === 'probe' && event.target === 'patroni1' && event.t > AT.keyGone)
      .probes('patroni1', { from: AT.keyGone, to: AT.keyGone + 5000 }, { outcome: 'rejected', code: 'TIMEOUT' });
  expect(checkOf('observation', FROZEN_SCENARIO, silent()).verdict).toBe('inconclusive');
  expect(checkOf('observation', FROZEN_SCENARIO, withReset(silent())).verdict).toBe('pass');
});

it("takes the death of a host for its watchdog's reset only during a fault that starves it", () => {
  const headline = (proof: string): string => {
    const death = { kind: 'container', t: AT.killed + 15_000, unc: 500, src: 'node-state', node: 'patroni1' } as const;
    const events = frozenLeader()
      .add({ ...death, action: 'die' })
      .events();
    const withProof = events.map((event) =>
      event.kind === 'fault' && event.stage === 'effective' ? { ...event, proof } : event,
    );
    return tellRun(judge(FROZEN_SCENARIO, withProof));
  };
  expect(headline('pid 7 stopped; a watchdog may reset db1')).toContain('The watchdog reset patroni1 15.0 s after');
  expect(headline('pid 7 stopped')).not.toContain('watchdog reset patroni1');
});
