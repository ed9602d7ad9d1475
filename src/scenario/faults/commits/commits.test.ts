import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { seededRandom } from '../../../core/random.js';
import { sleep } from '../../../core/wait.js';
import { FakeGate } from '../testing/fake-gate.js';
import { shortenStatement, writesTo, type Commit } from './commit.js';
import { CommitLoop } from './lose-each.js';
import { loseNext } from '../inject/commit-answer-lost.js';

const AIM = { commits: 1, hasApplication: true, waitMs: 1000 };
let gate: FakeGate;
beforeEach(() => {
  gate = new FakeGate();
  vi.useFakeTimers();
});
afterEach(() => void vi.useRealTimers());

async function settle<T>(work: Promise<T>): Promise<T> {
  const state = { isOver: false };
  void Promise.allSettled([work]).then(() => (state.isOver = true));
  while (!state.isOver) await vi.advanceTimersByTimeAsync(100);
  return work;
}

function startWorker(table: string): boolean[] {
  const answers: boolean[] = [];
  setInterval(() => void gate.commit(table).then((isAnswered) => answers.push(isAnswered)), 7);
  return answers;
}

/** For each attempt, the positions of the commits that lost their answer. */
async function loopOver(tables: string[], reset?: () => unknown): Promise<number[][]> {
  const attempts: number[][] = [];
  const run = async (): Promise<void> => {
    const lost: number[] = [];
    for (const [position, table] of tables.entries()) {
      await sleep(50);
      while (!(await gate.commit(table))) lost.push(position);
    }
    attempts.push(lost);
  };
  await settle(new CommitLoop({ run, reset }).loseEach(gate));
  return attempts;
}

it('a table takes the fault, and earlier commits are answered', async () => {
  const worker = startWorker('jobs');
  const order = gate.commit('visits').then(async (isAnswered) => [isAnswered, await gate.commit('orders')]);
  expect(await settle(loseNext(gate, { ...AIM, table: 'orders' }))).toMatchObject([{ tables: ['orders'] }]);
  expect(await order).toEqual([true, false]);
  expect(new Set(worker)).toEqual(new Set([true]));
});

it('a misspelled table is told what was written', async () => {
  void gate.commit('orders');
  await expect(settle(loseNext(gate, { ...AIM, table: 'order' }))).rejects.toThrow(
    /to order within .*wrote to orders\./,
  );
});

it.each([
  [true, ['shop']],
  [false, ['shop', 'ledger']],
])('with an application under test (%s), it hits %j', async (hasApplication, tables) => {
  for (const name of ['shop', 'patroni-chaos probe', 'Patroni heartbeat']) void gate.commit(name, name);
  const lost = await settle(loseNext(gate, { ...AIM, hasApplication }));
  expect(lost.flatMap((one) => one.tables)).toEqual(tables);
});

it('the loop loses each answer in turn, and none of the reset', async () => {
  const reset = async (): Promise<void> => expect(await gate.commit('orders')).toBe(true);
  expect(await loopOver(['visits', 'orders', 'orders', 'visits'], reset)).toEqual([[0], [1], [2], [3], []]);
});

it('a busy worker neither shifts the count nor loses an answer', async () => {
  const worker = startWorker('jobs');
  expect(await loopOver(['visits', 'orders'])).toEqual([[0], [1], [], []]);
  expect(new Set(worker)).toEqual(new Set([true]));
});

it("a commit that looks like the worker's is still hit", async () => {
  startWorker('orders');
  expect(await loopOver(['visits', 'orders'])).toEqual([[0], [], [1]]);
});

it('the loop ends with the first error of the code', async () => {
  const loop = new CommitLoop({ run: () => gate.commit('orders').then(() => Promise.reject(new Error('doubled'))) });
  expect(await settle(loop.loseEach(gate))).toMatchObject([{ attempt: 1 }]);
  expect(loop.thrown).toEqual({ error: new Error('doubled') });
});

it('the loop fails for code without a commit, and if the hold ends early', async () => {
  await expect(loopOver([])).rejects.toThrow('there is no commit');
  let attempts = 0;
  const endHold = (): boolean => (gate.isHolding = (attempts += 1) < 2);
  await expect(loopOver(['visits', 'orders'], endHold)).rejects.toThrow('stopped holding');
});

it('a table is found with or without its schema and quotes, and not by a read', () => {
  const tables = [
    { schema: 'shop', name: 'Order', mode: 'RowExclusiveLock' },
    { schema: 'shop', name: 'users', mode: 'RowShareLock' },
  ];
  const found = ['Order', 'order', 'shop."Order"'];
  const names = [...found, '"order"', 'public.Order', 'users'];
  expect(names.filter((name) => writesTo({ tables } as Commit, name))).toEqual(found);
});

it('a statement keeps its names, and never a value', () => {
  expect(shortenStatement('/* a */ INSERT INTO "t1"\n (a) VALUES ($1)')).toBe('INSERT INTO "t1" (a) VALUES (…');
  const random = seededRandom(1);
  const words = ['UPDATE', '"t 2"', '=', "'777'", "E'a777'", '$a$x777$a$', '-777', '/* x777 */', '-- x777\n'];
  for (let round = 0; round < 500; round += 1) {
    const query = Array.from({ length: 6 }, () => words[Math.floor(random() * words.length)]).join(' ');
    expect(shortenStatement(query)).not.toContain('777');
  }
});
