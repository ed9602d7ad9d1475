import { beforeEach, expect, it } from 'vitest';
import { timeout } from '../../core/timeouts.js';
import { openEntries } from './journal.js';
import { fakeRun, type FakeRun } from './testing/fake-run.js';
import { ownState } from './testing/own-state.js';

ownState();

let run: FakeRun;
/** How long each heal was willing to wait for the program of patroni1. */
let waits: number[];
let isBack: boolean;

beforeEach(async () => {
  [run, waits, isBack] = [fakeRun(), [], true];
  const afterHeal = (patienceMs: number) => {
    waits.push(patienceMs);
    return isBack ? Promise.resolve({ isBack, text: 'it answers' }) : Promise.reject(new Error('no answer'));
  };
  run.context.target = {
    undoKinds: [],
    act: (node) => ({
      prepare: () => ({
        node,
        undo: { undo: 'nothing', ref: node.ref, node: node.name },
        inject: () => Promise.resolve({ atMs: 0, uncertaintyMs: 0, text: '' }),
        ...(node.name === 'patroni1' && { afterHeal }),
      }),
    }),
  };
  await run.injector.inject({ fault: 'kill', target: 'patroni1', id: 'first' });
});

it('the last heal waits for the whole recovery of a program', async () => {
  await run.injector.heal('all');
  expect([waits, run.last('kill')?.stage]).toEqual([[timeout('recovered')], 'healed']);
});

it('an earlier heal leaves a silent program to the last, since another fault may keep it down', async () => {
  await run.injector.inject({ fault: 'kill', target: 'etcd1' });
  isBack = false;
  await run.injector.heal('first');
  expect(run.injector.faultyNodes).toEqual(['patroni1', 'etcd1']);
  isBack = true;
  await run.injector.heal('all');
  expect([waits, run.injector.faultyNodes]).toEqual([[timeout('answer'), timeout('recovered')], []]);
});

it('a program that stays silent fails the heal and stays in the journal, and is not awaited as long again', async () => {
  isBack = false;
  await expect(run.injector.heal('all')).rejects.toMatchObject({ code: 'HEAL_FAILED' });
  await expect(run.injector.heal('all')).rejects.toMatchObject({ code: 'HEAL_FAILED' });
  expect(waits).toEqual([timeout('recovered'), timeout('answer')]);
  expect(openEntries()).toMatchObject([{ records: [{ node: 'patroni1' }] }]);
});

it('after Ctrl-C the heal asks only briefly', async () => {
  run.context.signal = AbortSignal.abort();
  await run.injector.heal('all');
  expect(waits).toEqual([timeout('answer')]);
});
