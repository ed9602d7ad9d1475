import { expect, it } from 'vitest';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { judge } from '../../verdict/judge/judge.js';
import { readStoredRun } from './stored-run.js';
import { upgradeScenario } from '../../scenario/file/upgrade.js';

const DRILL = { takeover: true, writesReturn: true, oldLeaderReturns: true, hungSessions: '<= 60s' };

it.for(['switchover', 'hosts-leader-network-loss'])(
  'the real run %s passes as a drill, and a kill at any time fails it only for an outage beyond the limit',
  (name) => {
    const { scenario, events } = readStoredRun(name);
    const judgeUntil = (ms: number, writeOutage = '<= 60s') =>
      judge(
        scenarioSchema.parse(
          upgradeScenario({ ...scenario, expect: { ...scenario.expect, writeOutage, drill: DRILL } }),
        ),
        events.filter(({ t }) => t <= ms),
      );
    const { verdict, cause, timings, durationMs } = judgeUntil(Infinity);
    expect(verdict, cause ?? '').toBe('pass');
    const { fromMs = 0, toMs = 0 } = timings.writeOutage ?? {};
    for (let ms = fromMs; ms < durationMs; ms += (durationMs - fromMs) / 8) {
      const killed = judgeUntil(ms);
      expect(killed.verdict, `${ms}: ${killed.cause}`).not.toBe('fail');
    }
    expect(judgeUntil(toMs - 100, `<= ${Math.round((toMs - fromMs) / 4)}ms`).verdict).toBe('fail');
  },
);
