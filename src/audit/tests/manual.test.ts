import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { listFailures } from '../../scenario/file/failures.js';
import { FORMER_NAMES } from '../../scenario/file/former-names.js';
import { readHeadings } from '../../scenario/file/headings.js';

const names = listFailures().map(({ name }) => name);

it("the manual's table has every failure of the list", () => {
  const page = readFileSync(join(packageRoot(), 'docs/reference/audit.md'), 'utf8');
  const table = /^\| failure .*\n.*\n((?:\|.*\n)+)/m.exec(page)?.[1] ?? '';
  expect(table.match(/(?<=^\| `)[^`]+/gm)?.toSorted()).toEqual(names.toSorted());
});

it('the list is what the tag acceptance selects, and has the scenario of each former name', () => {
  const tagged = readHeadings().filter(({ tags }) => tags.includes('acceptance'));
  expect(tagged.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
  expect(names).toEqual(expect.arrayContaining([...FORMER_NAMES.values()]));
});
