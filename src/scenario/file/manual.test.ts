import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { packageRoot } from '../../core/paths.js';
import { parseScenario } from './load.js';

const pages = ['scenarios', 'steps', 'faults', 'expectations']
  .map((name) => readFileSync(join(packageRoot(), 'docs/reference', `${name}.md`), 'utf8'))
  .join('\n');
const examples = [...pages.matchAll(/```yaml\n(.*?)```/gs)].map(([, text = '']) => text);
const load = (more: object) =>
  parseScenario(stringify({ name: 'example', expect: { leader: 'any', writeOutage: 'any' }, ...more }), 'example.yaml');

test.each(examples)('the example of the manual is valid: %#', async (text) => {
  expect((await load(parse(text) as object)).scenario.steps.length).toBeGreaterThan(0);
});

test('a scenario without a title has its name', async () => {
  expect((await load({})).scenario.title).toBe('example');
});

test.each<[object, string]>([
  [{ expect: undefined }, '{ leader: any, writeOutage: any }'],
  [{ steps: [{ fault: 'kill', target: 'primary' }] }, 'did you mean leader?'],
  [{ steps: [{ fault: 'kill', target: 'leader', duration: '5s' }] }, 'did you mean hold?'],
  [{ steps: [{ fault: 'operation', operation: 'pause', target: 'leader' }] }, 'did you mean maintenance?'],
  [{ steps: [{ fault: 'switchover', target: 'leader' }] }, '{ fault: operation, operation: switchover }'],
  [
    { steps: [{ parallel: [{ fault: 'reload' }, { fault: 'kill', target: 'leader' }] }] },
    '{ fault: operation, operation: reload }',
  ],
  [{ steps: [{ heal: 'all', hold: '5s' }] }, 'expected a step `wait` after this one'],
  [{ steps: [{ exec: 'true' }], expect: { leader: 'any', writeOutage: 'predicted' } }, 'expected promised, any or'],
])('the refusal of %j says what to write', async (more, hint) => {
  await expect(load(more)).rejects.toThrow(hint);
});

test.each<[object, boolean | undefined]>([
  [{}, true],
  [{ load: { writers: 3 } }, true],
  [{ load: { writesPerSecond: 100 } }, undefined],
  [{ load: { writesPerSecond: 500 }, adaptiveLoad: true }, true],
  [{ adaptiveLoad: false }, false],
  [{ expect: { leader: 'any', writeOutage: 'any', lostWrites: '< 50' } }, undefined],
])('the load of %j may be lowered: %s', async (more, isAdaptive) => {
  expect((await load(more)).scenario.adaptiveLoad).toBe(isAdaptive);
});
