import { expect, it } from 'vitest';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { resolveStack } from '../../topology/resolve-stack.js';
import { predictPreemptionMs } from './preemption.js';

it.each([
  [{ topology: 'haproxy' }, 0],
  [{ topology: 'reference' }, 10_000],
  [{ topology: 'reference', settings: { keepalivedAdvertInt: 1 } }, 6000],
  [{ topology: 'routes' }, 0],
  [{ topology: 'routes', routes: ['patroni-callback'] }, 0],
  [{ topology: 'routes', routes: ['libpq', 'keepalived-vip'] }, 10_000],
])('waits only for a virtual IP between proxies that the run uses: %j', async (given, ms) => {
  const stack = scenarioSchema.shape.stack.parse(given);
  const { topology, settings } = await resolveStack(stack);
  expect(predictPreemptionMs(topology, settings, stack.routes)).toBe(ms);
});

it("follows the timers of a twin's own keepalived, for up to 30 s", async () => {
  const { topology, settings } = await resolveStack(scenarioSchema.shape.stack.parse({ topology: 'reference' }));
  const predict = (patienceMs: number) =>
    predictPreemptionMs({ ...topology, twin: { patienceMs } as typeof topology.twin }, settings);
  expect([predict(7000), predict(300_000)]).toEqual([7000, 30_000]);
});
