import { expect, it } from 'vitest';
import type { EffectiveConfig } from '../../../history/events.js';
import { predictRoutingMs } from '../../../verdict/model/predictions.js';
import { ADDRESS_MODEL } from './model.js';

const config = (differs: object) => ({ route: { name: 'lb', router: 'address' }, ...differs }) as EffectiveConfig;

it("takes Patroni's usual checks for a proxy of which nothing is known", () => {
  expect(predictRoutingMs(config({}))).toBe(7000 + 2000);
});

it('goes by the checks of an HAProxy whose file was read, and by the silent hosts of a list', () => {
  const haproxy = { downinterMs: 5000, fastinterMs: 1000, rwRise: 3 };
  const route = { name: 'haproxy', router: 'address', hosts: 3, connectTimeoutMs: 2000 };
  expect(predictRoutingMs(config({ haproxy }))).toBe(5000 + 2 * 1000 + 2000);
  expect(ADDRESS_MODEL.attemptMs?.(config({ haproxy, route }), 'gone')).toBe(2 * 2000);
});

it('may drop a leader whose Patroni is silent: at once, or after the checks of a known HAProxy', () => {
  const haproxy = { interMs: 3000, fastinterMs: 1000, timeoutCheckMs: 2000, fall: 3 };
  expect(ADDRESS_MODEL.untilGivenUp(config({}), 'silent')).toEqual({ minMs: 0, maxMs: Infinity });
  expect(ADDRESS_MODEL.untilGivenUp(config({ haproxy }), 'silent')).toEqual({ minMs: 8000, maxMs: Infinity });
});
