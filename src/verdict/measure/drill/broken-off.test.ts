import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { scenario } from '../../judge/testing/cases.js';
import { RED_CASES } from '../../judge/testing/red-cases.js';

const failing = Object.entries(RED_CASES).flatMap(([name, cases]) => {
  const red = cases.find(({ verdict }) => verdict === 'fail');
  return red && name !== 'nothing-left-behind' ? { name, red } : [];
});

it.for(failing)('a failure of $name stands in a worst case that is killed before its tear-down', ({ name, red }) => {
  const written = red.scenario ?? scenario();
  const whole = red.history().events();
  const killedMs = whole.find((event) => event.kind === 'phase' && event.phase === 'tear-down')?.t ?? Infinity;
  const events = whole.filter(({ t }) => t < killedMs);
  const result = judge({ ...written, isWorstCase: true }, events);
  expect(result.aborted).toBeDefined();
  expect([result.verdict, result.checks.find((check) => check.name === name)?.verdict]).toEqual(['fail', 'fail']);
});
