import { expect, it } from 'vitest';
import { cellByHand } from '../testing/example.js';
import { inOrder } from './round-queue.js';

const orderOf = (cells: number, runs: number) =>
  inOrder({ cells: Array.from({ length: cells }, () => cellByHand([])), runs, seed: 1 });

/** How many cells each of several hosts measures if they are in step. */
function cellsSeen(cells: number, hosts: number, runs: number): number[] {
  const order = orderOf(cells, runs);
  return Array.from({ length: hosts }, (_, host) => {
    const own = order.filter((_one, index) => index % hosts === host);
    return new Set(own.map(({ cell }) => cell)).size;
  });
}

it('hands out the first round of all cells, then the second', () => {
  expect(orderOf(2, 4).map(({ round }) => round)).toEqual([1, 1, 2, 2, 3, 3, 4, 4]);
});

it.each([2, 3, 4, 5, 6])('lets each of several hosts in step measure each of %i cells', (cells) => {
  for (const hosts of [1, 2, 3, 4, 5, 6, 7, 8])
    expect(cellsSeen(cells, hosts, 120), `${hosts} hosts`).toEqual(Array<number>(hosts).fill(cells));
  // With as many hosts as cells, as soon as possible.
  expect(cellsSeen(cells, cells, cells)).toEqual(Array<number>(cells).fill(cells));
});
