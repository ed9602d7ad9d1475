import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseEnvFile } from './env-file.js';

it('reads any value back with its line, however it is quoted', async () => {
  const entry = fc.record({
    name: fc.stringMatching(/^[A-Z][A-Z_]{0,8}$/),
    value: fc.stringMatching(/^[a-z][a-z0-9:,=#]{0,12}$/),
    before: fc.constantFrom('', 'export ', '  '),
    quote: fc.constantFrom('', '"', "'"),
    after: fc.constantFrom('', ' ', ' # why'),
  });
  const property = fc.property(fc.array(entry), (entries) => {
    const lines = entries.map(
      ({ name, value, before, quote, after }) => `#\n${before}${name}=${quote}${value}${quote}${after}`,
    );
    const mayBeForSystemd = entries.every(({ before }) => before !== 'export ');
    expect(parseEnvFile(lines.join('\n'), 'e')).toEqual(
      entries.map(({ name, value, quote, after }, index) => ({
        name,
        value,
        file: 'e',
        line: 2 * index + 2,
        ...(mayBeForSystemd && after.includes('#') && { systemdValue: value + (quote ? after.trim() : after) }),
      })),
    );
  });
  await fc.assert(property, { seed: 1 });
});

it('fills in earlier variables, except in single quotes', () => {
  expect(parseEnvFile(`A=1\nB="$A\n2"\nC='$A'`, 'e').map(({ value }) => value)).toEqual(['1', '1\n2', '$A']);
});

it.each([
  ['A=1\nB: secret', /^e:2:1: expected NAME=value, got another kind of line$/],
  ['A="secret', /^e:1:1: expected a closing quote for A, got none$/],
  [`A=xx\n${'A=$A$A\n'.repeat(40)}`, /^e:17:1: expected at most/],
  [`A=${'x'.repeat(60_000)}\nB=${'$A'.repeat(20_000)}`, /^e:2:1: expected at most/],
])('refuses a bad line without showing it (%#)', (text, message) => {
  expect(() => parseEnvFile(text, 'e')).toThrow(message);
});
