import { expect, it } from 'vitest';
import { describeExpected } from './expected-cells.js';

it.each([
  ["{ leader: stays, writeOutage: '< 5s', staleWrites: '>= 0', misroutes: '< 100' }", ['expected: < 5s', 'stays', '']],
  [
    "{ leader: changes, writeOutage: predicted, lostWrites: '>= 1', misroutes: '> 0' }",
    ['expected: as the timers predict', 'changes', 'lost writes, write sessions on replicas'],
  ],
])('names the bound, and only the symptoms that a run must show: %s', (expected, cells) => {
  expect(describeExpected(`expect: ${expected}`)).toEqual(cells);
});
