import { expect, it } from 'vitest';
import { parseVia } from './via.js';

it.each([
  ['lb.example:5433', { host: 'lb.example', port: 5433 }],
  ['[fd00::1]:5433', { host: 'fd00::1', port: 5433 }],
  [':5433', { host: undefined, port: 5433 }],
  ['5433', { host: undefined, port: 5433 }],
  ['pg-test-primary', { listener: 'pg-test-primary' }],
])('reads --via %s', (text, via) => {
  expect(parseVia(text)).toEqual(via);
});

it.each(['', '0', 'lb:65536', 'lb:', '10.0.0.1', 'fd00::1', '[lb]:5433', '-x:5433', 'lb/5433'])(
  'refuses --via %j',
  (text) => {
    expect(parseVia(text)).toBeUndefined();
  },
);

it('takes the address and the login of a URL', () => {
  expect(parseVia('postgres://u@lb:5433/shop')).toEqual({
    host: 'lb',
    port: 5433,
    login: { user: 'u', dbname: 'shop' },
  });
});
