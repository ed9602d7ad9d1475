import { expect, it } from 'vitest';
import { awaitArchiver } from './await-archiver.js';
import type { Archiver } from './reading.js';
import { buildArchiver, serverOf } from './testing/reading.js';

/** The archiver so many seconds after the first reading; null where it cannot be read. */
type Course = (s: number) => Partial<Archiver> | null;

const waiting = (s: number): Partial<Archiver> => ({ queue: { files: 2, oldestAgoMs: 1000 * s } });
const failed = (s: number, atS: number): Partial<Archiver> => ({
  ...{ ...waiting(s), lastFailedWal: '00000002.history', lastFailedAgoMs: 1000 * (s - atS) },
});
const DONE = { archivedCount: 2, queue: { files: 0, oldestAgoMs: null } };

it.each<[string, Course, string, number]>([
  ['has archived all', () => DONE, 'works', 0],
  ['is slow', (s) => (s < 30 ? waiting(s) : DONE), 'works', 30],
  ['works through a backlog', (s) => ({ ...waiting(s + 99), archivedCount: s }), 'works', 1],
  ['has failed during the fault, and succeeds a minute later', (s) => (s < 58 ? failed(s, -2) : DONE), 'works', 58],
  ['fails only in the first seconds', (s) => (s < 62 ? failed(s, Math.min(s, 2)) : DONE), 'works', 62],
  ['fails again a minute later', (s) => failed(s, s < 60 ? 0 : 60), 'fails', 60],
  ['fails all the time', (s) => failed(s, s), 'fails', 15],
  ['fails, and has no queue to show', (s) => ({ ...failed(s, s), queue: undefined }), 'fails', 15],
  ['hangs', waiting, 'fails', 75],
  ['is off', () => ({ mode: 'off' }), 'off', 0],
  ['cannot be read at first', (s) => (s < 5 ? null : DONE), 'works', 5],
  ['cannot be read', () => null, 'unread', 75],
])('an archiver that %s', async (_what, course, outcome, afterS) => {
  let nowMs = 0;
  const read = () => {
    const given = course(nowMs / 1000);
    const parts = given && { server: serverOf({ inRecovery: false }), archiver: buildArchiver(given) };
    return Promise.resolve({ members: [{ name: 'db2', ...parts }], unread: [] });
  };
  const found = await awaitArchiver(read, { now: () => nowMs, sleep: (ms) => Promise.resolve(void (nowMs += ms)) });
  expect([found?.outcome, nowMs / 1000]).toEqual([outcome, afterS]);
});
