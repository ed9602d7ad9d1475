import { describe, expect, it } from 'vitest';
import type { ProxySlots, SlotLimit } from '../../cluster/components/haproxy/slots.js';
import { proxy as kind } from '../../cluster/state/kinds/proxy.js';
import type { Impact } from '../../cluster/state/kind.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { ProxyRoom } from './proxy-room.js';

const scenario = { name: 'leader-kill', load: { writers: 4, readers: 4 } } as Scenario;
const UNKNOWN: ProxySlots = { name: 'lb', mayLeak: true, limits: [], whyUnknown: 'no answer in time' };

function lb(taken: number, mayLeak = true, ...others: SlotLimit[]): ProxySlots[] {
  return [{ name: 'lb', mayLeak, limits: [{ of: 'process', name: '', taken, limit: 100 }, ...others] }];
}

describe('a run beside an HAProxy', () => {
  it('stops while the handover back still has room', () => {
    const room = new ProxyRoom();
    room.require(lb(50), { scenario, leavesRoom: true });
    expect(() => room.require(lb(65), { scenario, leavesRoom: true })).toThrow(
      'leader-kill has not begun, since it could fill a proxy: HAProxy on lb has 65 of 100 slots taken (global maxconn), and 48 more have to be free',
    );
    expect(() => room.require(lb(65), { scenario })).not.toThrow();
  });

  it('expects as many dead connections as the worst run before it has left', () => {
    const room = new ProxyRoom();
    for (const taken of [0, 40, 41]) room.require(lb(taken), { scenario });
    expect(() => room.require(lb(53), { scenario })).toThrow('48 more');
    expect(() => room.require(lb(2), { scenario })).not.toThrow();
  });

  it.each<[SlotLimit, string]>([
    [{ of: 'frontend', name: 'rw', taken: 10, limit: 30 }, 'maxconn of the frontend rw'],
    [{ of: 'server', name: 'rw/db1', taken: 8, limit: 10 }, 'maxconn of the server rw/db1'],
  ])('goes by the limit %o too', (limit, named) => {
    expect(() => new ProxyRoom().require(lb(10, false, limit), { scenario })).toThrow(named);
  });

  it('stops at one that falls silent, but not at one that never told', () => {
    const room = new ProxyRoom();
    room.require([UNKNOWN], { scenario });
    room.require(lb(0), { scenario });
    expect(() => room.require([UNKNOWN], { scenario })).toThrow('no longer reports its connection count');
  });
});

describe('what is said of an HAProxy', () => {
  const state = (proxies: ProxySlots[]) => ({ members: [], unread: [], proxies });
  const planned = (proxies: ProxySlots[]) =>
    kind
      .stakes?.(state(proxies), { disconnects: ['db1'] } as unknown as Impact)
      .map(({ text }) => text)
      .join(' ');
  const compared = (was: ProxySlots[], is: ProxySlots[]) => kind.compare?.(state(was), state(is)).join(' ');

  it('names dead connections before and after, with the remedy', () => {
    expect(planned(lb(3))).toMatch(/can leave dead connections.*has 3 of 100 slots taken/);
    expect(compared(lb(3), lb(72))).toMatch(/^HAProxy on lb has 72 of 100 .*, and had 3\. Reload HAProxy/);
  });

  it('says where the count is unknown', () => {
    expect(planned([UNKNOWN])).toContain('cannot be read (no answer in time)');
    expect(compared(lb(3), [UNKNOWN])).toMatch(/^Unknown/);
  });

  it("is nothing where only the applications' connections come and go", () => {
    expect([planned(lb(3, false)), compared(lb(3, false), lb(9, false)), compared(lb(9), lb(3))]).toEqual(['', '', '']);
  });
});
