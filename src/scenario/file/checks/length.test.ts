import { expect, it } from 'vitest';
import { scenarioFrom } from '../load.js';
import { scenarioSchema, type ScenarioInput } from '../schema.js';
import { findLengthIssues } from './length.js';

const BASE = { name: 'long', title: 'Long', expect: { leader: 'any', writeOutage: 'any' } } as const;
const hold = (length: string) => ({ fault: 'kill', target: 'leader', hold: length }) as const;

it.each<[Partial<ScenarioInput>, (string | number)[][]]>([
  [{ after: '179min' }, []],
  [{ after: '1440min' }, [['after']]],
  [{ steady: '100min', steps: [{ wait: '90min' }] }, [['steady']]],
  [{ rounds: 20, steps: [hold('10min')] }, [['steps', 0, 'hold']]],
  [{ steps: [{ parallel: [hold('100min'), hold('100min')] }] }, []],
  [{ after: '8min', load: { writesPerSecond: 2000, readsPerSecond: 2000 } }, []],
  [{ after: '9min', load: { writesPerSecond: 2000, readsPerSecond: 2000 } }, [['after']]],
])('in %j, these times are too long: %j', (input, paths) => {
  expect(findLengthIssues(scenarioSchema.parse({ ...BASE, ...input })).map(({ path }) => path)).toEqual(paths);
});

it('refuses such a scenario, but still reads the copy of a run that has happened', async () => {
  const input = { ...BASE, after: '1440min' };
  await expect(scenarioFrom(input)).rejects.toMatchObject({ code: 'SCENARIO_INVALID' });
  expect((await scenarioFrom(input, { hasRun: true })).scenario.after.ms).toBe(86_400_000);
});
