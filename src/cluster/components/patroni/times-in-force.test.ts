import { expect, it } from 'vitest';
import type { PatroniConfig } from './client.js';
import { withTimesInForce } from './times-in-force.js';

const config = ([ttl, loopWait, retryTimeout]: readonly number[]) =>
  ({ ttl, loop_wait: loopWait, retry_timeout: retryTimeout }) as unknown as PatroniConfig;

it.each([
  ['as they are', [30, 10, 10], [30, 10, 10]],
  ['too short', [10, 0, 2], [20, 1, 3]],
  ['loop_wait does not fit', [30, 15, 10], [30, 10, 10]],
  ['retry_timeout does not fit', [20, 10, 10], [20, 1, 9]],
] as const)('the times of Patroni since 3.2: %s', (_what, given, inForce) => {
  expect(withTimesInForce(config(given), '4.0.7')).toEqual(config(inForce));
  expect(withTimesInForce(config(given), '3.0.2')).toEqual(config(given));
});
