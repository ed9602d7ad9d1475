import { beforeEach, describe, expect, it } from 'vitest';
import type { Clock } from '../../core/clock.js';
import { MAX_NEW_PER_SECOND, ROUTE_FIRST_PER_SECOND } from '../../core/connection-bounds.js';
import { ConnectionLimit, type NewConnections } from './connection-limit.js';

let nowMs = 0;
const clock = { now: () => nowMs } as Clock;
beforeEach(() => void (nowMs = 0));

/** One pass over a list of hosts: the replica answers and is left, the leader lets the session in. */
function passOverBoth(limit: NewConnections) {
  const connection = limit.begin();
  connection.heard('replica');
  connection.heard('leader');
  connection.opened();
  connection.identify('leader');
  return connection;
}

describe('the limit of new sessions at a node', () => {
  it('counts each server that answers in one pass over several hosts', () => {
    const limit = new ConnectionLimit(clock);
    for (let count = 0; count < 5; count += 1) passOverBoth(limit);
    // Another client of the replica: as many at each node as passes, and this one.
    limit.begin().heard('replica');
    expect(limit.takeCounts()).toEqual({ held: 6, begun: 6, newPerSecond: 6 });
  });

  it('counts one that has answered a pass which may still reach the next', () => {
    const limit = new ConnectionLimit(clock);
    const passes = Array.from({ length: MAX_NEW_PER_SECOND }, () => limit.begin());
    expect(limit.mayOpen('probe')).toBe(false);
    for (const each of passes) each.heard('replica');
    nowMs = 2000;
    expect(limit.mayOpen('probe')).toBe(false);
    for (const each of passes) each.close();
    expect(limit.mayOpen('probe')).toBe(true);
  });

  it('counts the sessions of extra routes for the whole run', () => {
    const whole = new ConnectionLimit(clock);
    const route = whole.forRoute('libpq');
    passOverBoth(route);
    passOverBoth(route).close();
    expect(whole.takeCounts()).toEqual({ held: 2, begun: 2, newPerSecond: 2 });
  });

  it('lets the first sessions of each route come, and any other one only where there is room', () => {
    const whole = new ConnectionLimit(clock);
    const routes = Array.from({ length: 12 }, (_unused, index) => whole.forRoute(`route${index}`));
    // All of them are turned away by a server, again and again for a second.
    for (nowMs = 0; nowMs < 1000; nowMs += 25)
      for (const route of routes) if (route.mayOpen('probe')) route.begin().heard();
    expect(whole.takeCounts().newPerSecond).toBeLessThanOrEqual(17 + ROUTE_FIRST_PER_SECOND * routes.length);
    expect(routes.some((route) => route.mayOpen('pool'))).toBe(false);
    expect(whole.mayOpen('probe')).toBe(true);
  });

  it('gives a route that has used its share one more attempt when a new leader takes writes', () => {
    let newLeaderMs = Number.NEGATIVE_INFINITY;
    const route = new ConnectionLimit(clock, () => newLeaderMs).forRoute('libpq');
    while (route.mayOpen('probe')) route.begin().heard();
    newLeaderMs = nowMs = 100;
    expect([route.mayOpen('probe'), route.mayOpen('pool')]).toEqual([true, false]);
    const attempt = route.begin();
    expect(route.mayOpen('probe')).toBe(false);
    attempt.heard();
    expect(route.mayOpen('probe')).toBe(false);
  });

  it('does not count what a pooler without a server refuses', () => {
    const route = new ConnectionLimit(clock).forRoute('haproxy-pgbouncer');
    for (let count = 0; count < MAX_NEW_PER_SECOND; count += 1) {
      const attempt = route.begin();
      attempt.heard();
      attempt.refusedByPooler();
    }
    expect(route.mayOpen('probe')).toBe(true);
  });

  it('does not start more on several routes at once than the servers may answer', () => {
    const whole = new ConnectionLimit(clock);
    const routes = Array.from({ length: 12 }, (_unused, index) => whole.forRoute(`route${index}`));
    const begun = routes.flatMap((route) =>
      Array.from({ length: 5 }, () => (route.mayOpen('pool') ? [route.begin()] : [])).flat(),
    );
    expect(begun).toHaveLength(17);
    // They are silent, and so keep no other route waiting.
    nowMs = 300;
    expect(routes.at(-1)?.mayOpen('pool')).toBe(true);
  });

  it('spreads new sessions over the nodes that answer', () => {
    const limit = new ConnectionLimit(clock);
    passOverBoth(limit);
    expect(limit.spacingMs()).toBe(1000 / MAX_NEW_PER_SECOND / 2);
  });
});
