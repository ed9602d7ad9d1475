import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { findScenario } from './find.js';
import { parseScenario } from './load.js';
import type { Scenario, ScenarioInput } from './schema.js';
import { stackFrom } from './stack-file.js';
import { loadToRun } from './to-run.js';

const OWN = { patroni1: 'pg1', patroni2: 'pg2.example.com', patroni3: 'node 3' };
const LIKE_OURS = { patroni1: 'patroni0', patroni2: 'patroni1', patroni3: 'patroni2' };

async function load(nodeNames: object, written: Partial<ScenarioInput>): Promise<Scenario> {
  const input = { name: 'mine', expect: { leader: 'any', writeOutage: 'any' }, ...written } as const;
  return loadToRun(input, { userStack: await stackFrom({ nodeNames }, '') });
}

const kill = (target: string): Partial<ScenarioInput> => ({ steps: [{ fault: 'kill', target }] });

it("takes a member's name or its key wherever a node is named", async () => {
  const scenario = await load(OWN, {
    stack: { firstLeader: 'pg1' },
    steps: [
      { sql: 'SELECT 1', target: 'node 3' },
      { lead: 'pg2.example.com' },
      { fault: 'operation', operation: 'switchover', target: 'leader', candidate: 'node 3' },
      {
        parallel: [
          { fault: 'partition', target: ['pg1', 'etcd1'], from: 'node 3' },
          { fault: 'kill', target: 'patroni2' },
        ],
      },
    ],
    expect: { leader: 'any', writeOutage: 'any', winner: 'node 3' },
  });
  expect(scenario).toMatchObject({
    stack: { firstLeader: 'patroni1' },
    steps: [
      { target: 'node3' },
      { lead: 'pg2.example.com' },
      { target: 'leader', candidate: 'node3' },
      { parallel: [{ target: 'pg1, etcd1', from: 'node3' }, { target: 'pg2.example.com' }] },
    ],
    expect: { winner: 'node3' },
  });
});

it("has the user's names in its errors", async () => {
  await expect(load(OWN, kill('pg9'))).rejects.toThrow('got pg9: did you mean pg1?');
  await expect(load(OWN, { steps: [{ fault: 'etcd-quota', target: 'pg1' }] })).rejects.toThrow(/got pg1$/);
});

describe('with names like ours', () => {
  it("a name is the user's, also when the stored scenario runs again", async () => {
    const scenario = await load(LIKE_OURS, { ...kill('patroni1'), stack: { firstLeader: 'patroni1' } });
    const again = await parseScenario(stringify(scenario), 'scenario.yaml', { isToRun: true });
    for (const one of [scenario, again.scenario])
      expect(one).toMatchObject({ stack: { firstLeader: 'patroni2' }, steps: [{ target: 'patroni1' }] });
  });

  it('a scenario that 0.16.0 has stored hits the same node', async () => {
    const expected = { leader: 'any', writeOutage: 'any' };
    const stored = { name: 'mine', stack: { nodeNames: LIKE_OURS }, ...kill('patroni2'), expect: expected };
    const { scenario } = await parseScenario(stringify({ ...stored, hasResolvedNames: true }), 'scenario.yaml');
    expect(scenario.steps).toMatchObject([{ target: 'patroni1' }]);
  });

  it('one that only we have is refused', async () => {
    await expect(load(LIKE_OURS, kill('patroni3'))).rejects.toThrow('got patroni3: did you mean patroni0, patroni1 or');
  });

  it('one that only we have is refused as the first leader', async () => {
    await expect(load(LIKE_OURS, { stack: { firstLeader: 'patroni3' } })).rejects.toThrow(
      /:\d+:\d+: .*expected a Patroni node \(patroni0, patroni1 or patroni2\), got patroni3/,
    );
  });

  it('a built-in scenario keeps the nodes that it was written for', async () => {
    const userStack = await stackFrom({ nodeNames: LIKE_OURS }, '');
    const { stack, expect: expected } = await loadToRun(await findScenario('paused-switchover'), { userStack });
    expect([stack.firstLeader, expected.winner]).toEqual(['patroni1', LIKE_OURS.patroni2]);
  });
});
