import { expect, it } from 'vitest';
import type { LeaderKey, LogLine } from '../../history/events.js';
import { keyBackFor, sinceFailsafe } from './after-failsafe.js';

const keys = (...changes: [number, string?][]) =>
  changes.map(([t, holder]) => ({ kind: 'leader-key', op: holder ? 'put' : 'delete', t, holder }) as LeaderKey);

it('tells a leader that had its key back from one that never lost it, and from another one', () => {
  expect(keyBackFor(keys([0, 'a'], [20], [57, 'a'], [59]), 59)).toBe(2);
  expect(keyBackFor(keys([0, 'a'], [59]), 59)).toBeUndefined();
  expect(keyBackFor(keys([0, 'a'], [20], [57, 'b'], [59]), 59)).toBeUndefined();
});

it("takes the end of failsafe mode from the leader's log, also where the key never went away", () => {
  const told = (t: number, node = 'a') => ({ kind: 'log', tag: 'failsafe', t, node }) as LogLine;
  const logs = [told(50), told(55), told(57, 'b'), told(70)];
  expect(sinceFailsafe({ logs, leaderKeys: keys([0, 'a'], [59]) }, 59)).toBe(4);
  expect(sinceFailsafe({ logs: [], leaderKeys: keys([0, 'a'], [20], [57, 'a'], [59]) }, 59)).toBe(2);
});
