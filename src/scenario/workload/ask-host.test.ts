import { expect, it } from 'vitest';
import { probedHosts } from './ask-host.js';
import { routeTarget } from './testing/route-target.js';

const LIST = routeTarget(
  ['patroni1', 'patroni2'].map((name) => ({ name, host: '127.0.0.1', port: 1 })),
  { targetSessionAttrs: 'read-write' },
);

it('asks each host of a list by itself, but no pooler: that would find a leader its clients are told to leave', () => {
  expect(probedHosts(LIST, 3).map(({ name }) => name)).toEqual(['patroni1', 'patroni2']);
  expect(probedHosts(LIST, 1)).toEqual([]);
  expect(probedHosts({ ...LIST, isPooled: true }, 3)).toEqual([]);
});
