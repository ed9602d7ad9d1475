import { assert, expect, it } from 'vitest';
import { findCheck } from '../../checks/index.js';
import { judge } from '../../judge/judge.js';
import { scenario } from '../../judge/testing/cases.js';
import { TWO_HOLDERS } from '../../judge/testing/red-two-holders.js';
import { describeFailure } from './failures.js';

it.each([
  ['two nodes with one address', 'Two hosts had the virtual IP.'],
  ['one holder, and two were expected', 'The run did not go as the scenario expects.'],
])('the heading for %s', (what, heading) => {
  const red = TWO_HOLDERS.find((one) => one.what === what);
  assert(red);
  const result = judge(red.scenario ?? scenario(), red.history().events());
  const check = findCheck(result.checks, 'two-holders');
  assert(check);
  expect(describeFailure(check, result)).toBe(heading);
});
