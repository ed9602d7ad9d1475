import { expect, it } from 'vitest';
import { printable, wrap } from './text.js';

it.each(['45 s.', '250 ms', '2 min,'])('keeps the time "%s" on one line', (time) => {
  expect(wrap(`it takes over ${time}`, 17)).toEqual(['it takes over', time]);
});

it('breaks between a number and a word that only begins like a unit', () => {
  expect(wrap('it has found 45 stale writes', 17)).toEqual(['it has found 45', 'stale writes']);
});

it('shows the characters that reorder text, and keeps text that runs from right to left', () => {
  expect(printable('gnp.\u202eexe \u2066שלום\u2069')).toBe(
    String.raw`gnp.\u202eexe \u2066` + 'שלום' + String.raw`\u2069`,
  );
});
