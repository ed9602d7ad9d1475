import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { RunState } from '../../run/run-state.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import type { Step } from '../../scenario/file/schema.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { clusterScenario } from './cluster-scenario.js';
import type { StepInput } from './cluster.js';
import { StepQueue } from './step-queue.js';

const KILL = { fault: 'kill', target: 'leader' } as const;

/** A queue whose run only notes each step, and what was on disk when it began. */
async function startQueue() {
  const folder = mkdtempSync(join(tmpdir(), 'steps-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = (name: string) => join(folder, name);
  const { scenario } = await clusterScenario({ expect: { leader: 'changes' } });
  const time = { ms: 0 };
  const stop = new AbortController();
  const run = {
    options: { scenario },
    directory: { file },
    clock: { now: () => time.ms },
    recorder: { events: [] },
    signal: stop.signal,
  };
  const context = { topology: await topologyOf(scenario.stack), profile: await loadProfile('fast') };
  const queue = new StepQueue(run as unknown as RunState, context);
  const take = async () => {
    const taken: Step[] = [];
    let stored: Step[] = [];
    for await (const step of queue) {
      taken.push(step);
      stored = (await loadScenarioFile(file('scenario.yaml'), { hasRun: true })).scenario.steps;
    }
    return { taken, stored };
  };
  return { queue, time, stop, ended: take() };
}

it('runs steps in the order of the calls, stores them first, and heals at the end', async () => {
  const { queue, ended } = await startQueue();
  const steps: StepInput[] = [{ wait: '1s' }, KILL, { wait: 'until-failover' }];
  const added = steps.map((step) => queue.add(step));
  queue.close();
  await Promise.all(added);
  const { taken, stored } = await ended;
  expect(taken).toMatchObject([{ wait: { ms: 1000 } }, KILL, { wait: 'until-failover' }, { heal: 'all' }]);
  expect(stored).toEqual(taken);
});

it("stores the caller's time between steps without waiting for it again, and no needless heal", async () => {
  const { queue, time, ended } = await startQueue();
  await queue.healAll();
  time.ms = 5000;
  await queue.add(KILL);
  time.ms = 17_000;
  await queue.healAll();
  queue.close();
  expect(await ended).toMatchObject({
    taken: [KILL, { wait: { ms: 0 } }, { heal: 'all' }],
    stored: [KILL, { wait: { ms: 12_000 } }, { heal: 'all' }],
  });
});

it('gives each heal its own step, since the run numbers steps by identity', async () => {
  const { queue, ended } = await startQueue();
  await Promise.all([queue.add(KILL), queue.healAll(), queue.add(KILL)]);
  queue.close();
  expect(new Set((await ended).taken).size).toBe(4);
});

it.for([
  [{ fault: 'kil', target: 'leader' }, /did you mean kill/],
  [{ fault: 'kill', target: 'patroni9' }, /got patroni9/],
  [{ wait: 5 }, /length of time/],
  [{ wait: 'until-recovered' }, /expected a heal of step 1/],
  [{ heal: 'other' }, /got other/],
  [KILL, /faulted again/],
  [{ fault: 'watchdog-missing', target: 'any-replica' }, /started with watchdog: /],
  ['kill', /expected a step/],
  [undefined, /expected a step/],
] as const)('refuses %j after a kill, and goes on', async ([step, message]) => {
  const { queue, ended } = await startQueue();
  await queue.add(KILL);
  await expect(queue.add(step as StepInput)).rejects.toThrow(message);
  queue.close();
  expect((await ended).stored).toMatchObject([KILL, { heal: 'all' }]);
});

it('stops waiting for the caller when the run is aborted', async () => {
  const { stop, ended } = await startQueue();
  stop.abort();
  await expect(ended).rejects.toThrow(/aborted/);
});
