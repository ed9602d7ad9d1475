import { expect, it } from 'vitest';
import type { Check } from '../../../verdict/checks/result.js';
import { addRuns, classifyRound, headline, isShown, recordTable, type Bug, type Measured } from './record.js';

const bug: Bug = { numbers: [2738, 2741], presentIn: 'bookworm', absentIn: 'trixie', fails: ['convergence'] };
const entries = [{ name: 'strict', title: 'Writes never come back', bug }];
const measured = (changes: Partial<Measured>): Measured => ({
  reproduced: 0,
  onBusyMachine: 0,
  passed: 0,
  unclear: 0,
  patroni: '3.0.2',
  commit: 'abc1234',
  date: '2026-01-01',
  ...changes,
});

it('adds runs of the same version, and keeps the commit that reproduced the bug last', () => {
  const before = measured({ reproduced: 2, onBusyMachine: 1 });
  expect(addRuns(before, measured({ passed: 1, commit: 'def5678' }))).toEqual({ ...before, passed: 1 });
  expect(addRuns(before, measured({ reproduced: 1, commit: 'def5678' }))).toMatchObject({
    reproduced: 3,
    commit: 'def5678',
  });
  const other = measured({ patroni: '3.0.4' });
  expect(addRuns(before, other)).toBe(other);
});

it('does not count a failure on a busy machine as the bug if its repeats passed', () => {
  const checks = [
    {
      name: 'convergence',
      verdict: 'inconclusive',
      found: { verdict: 'fail' },
      doubts: [{ kind: 'load' as const, reason: 'busy' }],
    } as Check,
  ];
  expect(classifyRound('pass', { verdict: 'inconclusive', checks }, bug)).toBe('unclear');
  expect(classifyRound('inconclusive', { verdict: 'inconclusive', checks }, bug)).toBe('onBusyMachine');
});

it('has the rate on both releases', () => {
  const present = measured({ reproduced: 4, passed: 1, unclear: 1 });
  const results = { strict: { bookworm: present, trixie: measured({ passed: 5, patroni: '4.0.7' }) } };
  const table = recordTable(entries, results);
  expect(table).toContain('bookworm: **4 of 5**, 1 more without a clear result, Patroni 3.0.2 | trixie: **0 of 5**');
  expect(table).toContain('| `strict` |');
  expect(table).not.toContain('abc1234');
  expect(recordTable(entries, {})).toContain('not counted');
});

it('counts a bug as shown only if it was in each of five runs on the one release, and in none on the other', () => {
  const clear = { bookworm: measured({ reproduced: 5, unclear: 1 }), trixie: measured({ passed: 1 }) };
  expect(headline(entries, { strict: clear })).toMatch(/^1 of 1 bugs are shown/);
  expect(headline(entries, { strict: { bookworm: clear.bookworm } })).toMatch(/^0 of 1 bugs/);
  const isShownBy = (present: Partial<Measured>, absent: Partial<Measured>) =>
    isShown(measured(present), measured(absent));
  expect(isShownBy({ reproduced: 1, passed: 4 }, { passed: 3 })).toBe(false);
  expect(isShownBy({ reproduced: 4 }, { passed: 5 })).toBe(false);
  expect(isShownBy({ reproduced: 9, passed: 1 }, { passed: 5 })).toBe(false);
  expect(isShownBy({ reproduced: 5 }, { reproduced: 1, passed: 4 })).toBe(false);
  expect(isShownBy({ reproduced: 5 }, { unclear: 1 })).toBe(false);
});
