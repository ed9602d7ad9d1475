import { expect, it } from 'vitest';
import type { NewEvent } from '../../../history/events.js';
import { keysIn, KubernetesKeys } from './keys.js';

const object = (name: string, version: number, annotations = {}) => ({
  name,
  uid: '',
  resourceVersion: String(version),
  annotations,
});
const held = (version: number, leader: string, name = 'orders') =>
  object(name, version, { leader, renewTime: `at ${version}`, ttl: '20' });

function watched() {
  const events: NewEvent[] = [];
  const keys = new KubernetesKeys('orders', (event) => void events.push(event));
  return {
    see: (one: ReturnType<typeof object>, t: number) => keys.see(one, t, 0),
    read: (all: ReturnType<typeof object>[], t: number) => keys.seeAll(all, '99', { fromMs: t - 10, t, unc: 1000 }),
    leaders: () =>
      events.flatMap((event) => (event.kind === 'leader-key' ? `${event.t} ${event.holder ?? 'gone'}` : [])),
  };
}

it.each(['orders', 'orders-leader'])('follows a key that is handed over in %s, and no renewal', (name) => {
  const { see, leaders } = watched();
  see(held(1, 'a', name), 0);
  see(held(2, 'a', name), 2000);
  see(object(name, 3), 3000);
  see(held(4, 'b', name), 3100);
  see(held(2, 'a', name), 3200);
  expect(leaders()).toEqual(['0 a', '3000 gone', '3100 b']);
});

it('takes the key for gone from ttl after its last renewal, although the annotation stays', () => {
  const { see, read, leaders } = watched();
  see(held(1, 'a'), 0);
  see(held(2, 'a'), 2000);
  // A write of the leader's position renews nothing.
  const later = { ...held(2, 'a'), resourceVersion: '3' };
  read([later], 21_000);
  expect(leaders()).toEqual(['0 a']);
  read([later], 23_000);
  see({ ...later, resourceVersion: '4' }, 24_000);
  expect(leaders()).toEqual(['0 a', '22000 gone']);
  see(held(5, 'a'), 25_000);
  expect(leaders().at(-1)).toBe('25000 a');
});

it('records the expiry before a takeover that comes first, and the deletion of the object', () => {
  const { see, read, leaders } = watched();
  see(held(1, 'a'), 0);
  see(held(2, 'b'), 20_400);
  read([], 21_000);
  expect(leaders()).toEqual(['0 a', '20000 gone', '20400 b', '21000 gone']);
});

it('does not take the leader of the sync object, or of another cluster, for the holder of the key', () => {
  expect(keysIn(object('orders-sync', 1, { leader: 'a' }), 'orders')).toEqual({
    sync: '{"leader":"a","sync_standby":null,"quorum":null}',
  });
  expect(keysIn(held(1, 'a', 'orders-2'), 'orders')).toEqual({});
});
