import { expect, it } from 'vitest';
import { markdownTable, tableRows } from './readme-sections.js';

it('reads a table that it has written', () => {
  const rows = [
    ['scenario', '`bookworm`, Patroni 3.0.2'],
    ['[The leader dies](leader-kill.yaml)', '23.3 s'],
    ['[The leader loses etcd](leader-etcd-cut.yaml)', '–'],
  ];
  const [head = [], ...others] = rows;
  expect(tableRows(`Text.\n\n${markdownTable(head, others)}\n\nMore.`)).toEqual(rows);
});
