import { afterEach, expect, it, vi } from 'vitest';
import { takeId } from '../../scenario/clients/service/request.js';
import { ID_PATTERN, StoredRows } from './stored-rows.js';

afterEach(() => vi.useRealTimers());

it('finds the ids of a process that outlives the wrap of their clock', () => {
  vi.useFakeTimers({ now: Date.UTC(2027, 0, 15, 8) - 1 });
  const ids = [takeId(), takeId(), takeId()];
  expect(ids.at(-1)).toBeGreaterThan(2e9);
  expect(ids.map((id) => Number(new RegExp(ID_PATTERN).exec(`order-${id}`)?.[0]))).toEqual(ids);
});

it.each([
  [300, undefined],
  [45_200, 45_000],
])('waits for a row that arrives after %i ms, and reports the delay %s', async (arrivesMs, lateMs) => {
  vi.useFakeTimers({ now: 0 });
  const now = () => vi.getMockedSystemTime()?.getTime() ?? 0;
  const read = (ids: readonly number[]) => Promise.resolve({ present: now() < arrivesMs ? [] : [...ids] });
  const rows = new StoredRows({ now }, read);
  rows.expect(7);
  const ended = rows.follow((isMissing) => !isMissing, new AbortController().signal).then(now);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await ended).toBeGreaterThanOrEqual(arrivesMs);
  expect(rows.lateMs).toBe(lateMs);
});
