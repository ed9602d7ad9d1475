import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { SCENARIO_BY_DRILL } from '../../scenario/file/suggest.js';

it("the manual's table has every drill, with the scenario that causes the same failure", () => {
  const page = readFileSync(join(packageRoot(), 'docs/reference/audit.md'), 'utf8');
  const table = /^\| drill .*\| scenario +\|\n.*\n((?:\|.*\n)+)/m.exec(page)?.[1] ?? '';
  const listed = table
    .trim()
    .split('\n')
    .map((row) => {
      const cells = row.split('|').map((cell) => cell.replaceAll('`', '').trim());
      return `${cells[1]}: ${cells.at(-2)}`;
    });
  const expected = [...SCENARIO_BY_DRILL].map(([drill, scenario]) => `${drill}: ${scenario ?? ''}`);
  expect(listed.toSorted()).toEqual(expected.toSorted());
});
