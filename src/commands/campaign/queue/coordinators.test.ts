import { expect, it } from 'vitest';
import { idOfRun, removeAbandoned } from './coordinators.js';

/** Removes what is found in two looks, one after another. Returns what was withdrawn and what was deleted. */
async function removedAfter(...looks: string[][]): Promise<string[][]> {
  const removed: string[][] = [];
  const remove = (ids: readonly string[]) => Promise.resolve(void removed.push([...ids]));
  const queue = { withdraw: remove, tables: { removeCampaigns: remove } };
  const { signal } = new AbortController();
  await removeAbandoned(queue, () => Promise.resolve(looks.shift() ?? []), { signal, againMs: 0 });
  return removed;
}

const [dead, back, fresh] = [idOfRun('dead', 0), idOfRun('back', 0), idOfRun('fresh', 0)];

it('removes the runs of a killed coordinator, and not those of one whose session was only broken', async () => {
  expect(await removedAfter([dead, back], [dead, fresh])).toEqual([[dead], [dead]]);
});

it('does not wait where nothing was left', async () => {
  expect(await removedAfter([], [dead])).toEqual([]);
});
