import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { locateLine, readFiles } from './files.js';
import { CELLS } from './table.js';

it('has a row for each folder, and finds the deciding line of every cell in its files', () => {
  expect(new Set(CELLS.map(({ setup }) => setup))).toEqual(new Set(readdirSync(new URL('setups', import.meta.url))));
  expect(CELLS.filter((cell) => locateLine(cell).length === 0).map(({ name }) => name)).toEqual([]);
});

it('changes a file with every mistake', () => {
  for (const { name, setup, mistake } of CELLS) {
    if (mistake) expect(readFiles({ setup, mistake }), name).not.toEqual(readFiles({ setup }));
  }
});

it('has a prober that shares no code with the harness', () => {
  const folder = new URL('../support/prober/', import.meta.url);
  const texts = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), 'utf8'));
  expect(texts.join('').match(/['"]\.\.\/.*/g)).toBeNull();
});
