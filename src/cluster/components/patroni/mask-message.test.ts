import { expect, it } from 'vitest';
import { maskPrinted } from './mask-message.js';

it.each([
  [
    `ERROR:  42P01: relation "orders" does not exist\nLINE 1: INSERT INTO orders VALUES ('walrus')\n`,
    'ERROR:  42P01: relation "orders" does not exist\nLINE 1: [hidden]\n',
  ],
  [
    'ERROR:  23505: duplicate key value violates unique constraint "a"\nDETAIL:  Key (pw)=(wal\nrus) already exists.',
    'ERROR:  23505: duplicate key value violates unique constraint "a"\nDETAIL:  Key (pw)=[hidden]',
  ],
  [
    `ERROR:  22012: division by zero\nCONTEXT:  SQL statement "SELECT\n'walrus', 1/0"`,
    'ERROR:  22012: division by zero\nCONTEXT:  [hidden]',
  ],
  [`ERROR:  42601: syntax error at or near "'walrus'"`, 'ERROR:  42601: syntax error at or near [hidden]'],
  ['NOTICE:  done\nANWEISUNG:  SELECT walrus', 'NOTICE:  done\nANWEISUNG:  [hidden]'],
  ['FAILED:  the disk is full', 'FAILED:  the disk is full'],
])('keeps the reason of %j, and not its statement', (printed, shown) => {
  expect(maskPrinted(printed)).toBe(shown);
});
