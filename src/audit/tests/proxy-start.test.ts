import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { HistoryBuilder } from '../../verdict/judge/testing/history.js';
import { conclude } from '../findings/findings.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf } from '../findings/objectives.js';
import { drillOutcomes } from '../findings/outcomes.js';
import { planAudit } from '../plan/plan.js';
import { writeCluster } from '../testing/plants.js';
import { endingsOf, FAULT_MS } from '../testing/runs.js';

const sound = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'proxy-start-'))));
const HEAL_MS = FAULT_MS + 15_000;
const FAULTS = { 'host-dies': 'kill', 'silent-cut': 'partition' };

/** The drill's fault also hits `node`, and a replica refuses a session for writes at each of these times. */
async function judge(drill: keyof typeof FAULTS, node: string, times: number[], rtoMs = 45_000) {
  const plan = { ...(await planAudit(sound, { rtoMs }, drill)), warnings: [] };
  const spoil = (builder: HistoryBuilder) => {
    const fault = { fault: FAULTS[drill], target: 'leader', node, injection: 9, step: 0 };
    builder.fault(fault, { injecting: FAULT_MS - 50, effective: FAULT_MS, healing: HEAL_MS, healed: HEAL_MS + 100 });
    const refused = { code: '25006', stage: 'execute', node: 'patroni3', inRecovery: true } as const;
    return times.reduce((before, from) => before.fails({ from, to: from + 1, ...refused }), builder);
  };
  const endings = await endingsOf(plan, () => ({ downMs: 3000, healMs: HEAL_MS - FAULT_MS, spoil }));
  const drills = drillOutcomes(plan, endings);
  const { findings } = conclude(plan, drills, endings);
  const isMissed = objectivesOf(plan, drills).some(({ name, state }) => name === 'rto' && state === 'missed');
  return { isMissed, advice: findings.filter(({ harm }) => harm.kind === 'misroutes').map(({ advice }) => advice) };
}

it('a moment of misrouting at the start of a proxy is a finding, and misses no RTO', async () => {
  expect(await judge('host-dies', 'haproxy1', [HEAL_MS + 203])).toEqual({
    isMissed: false,
    advice: [expect.stringContaining('HAProxy start')],
  });
});

it.each<[string, Parameters<typeof judge>]>([
  ['lasts longer than the RTO', ['host-dies', 'haproxy1', [HEAL_MS + 203, HEAL_MS + 4803], 4000]],
  ['comes before the heal too', ['host-dies', 'haproxy1', [HEAL_MS - 2003, HEAL_MS + 203]]],
  ['goes on after the first checks', ['host-dies', 'haproxy1', [HEAL_MS + 203, HEAL_MS + 9503]]],
  ['follows a heal that starts no proxy', ['host-dies', 'etcd1', [HEAL_MS + 203]]],
  ['follows a cut, through which the proxy has run', ['silent-cut', 'haproxy1', [HEAL_MS + 203]]],
])('misrouting that %s misses the RTO', async (_what, run) => {
  expect(await judge(...run)).toEqual({ isMissed: true, advice: [undefined] });
});
