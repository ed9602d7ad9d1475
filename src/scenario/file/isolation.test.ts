import { expect, it } from 'vitest';
import { topologyOf } from '../../cluster/topology/topology.js';
import { findScenario } from './find.js';
import type { ScenarioInput } from './schema.js';
import { loadToRun } from './to-run.js';

async function isIsolated(source: string | ScenarioInput): Promise<boolean> {
  const { stack } = await loadToRun(source, {});
  return (await topologyOf(stack)).isIsolated === true;
}

it.each([
  [{ exec: 'curl db.example' }, {}, true],
  [{ sql: "COPY (SELECT 1) TO PROGRAM 'cat'" }, {}, true],
  [{ configure: { postgresql: { parameters: { archive_command: 'wal-g wal-push %p' } } } }, {}, true],
  [{ exec: 'curl db.example' }, { isolated: false }, false],
  [{ configure: { loop_wait: 3 } }, {}, false],
])('the step %j on the stack %j is isolated: %s', async (step, stack, wanted) => {
  const scenario = { name: 'mine', stack, steps: [step], expect: { leader: 'any', writeOutage: 'any' } };
  expect(await isIsolated(scenario as ScenarioInput)).toBe(wanted);
});

it('the commands of a built-in scenario are no reason for isolation', async () => {
  expect(await isIsolated(await findScenario('connections-used-up'))).toBe(false);
});
