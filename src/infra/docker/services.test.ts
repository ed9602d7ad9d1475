import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { newRunOwner, RUN_LABEL, runLabelOf } from './labels.js';
import { sweepServices } from './services.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

const alive = newRunOwner(false);
const OWNERS = {
  living: alive,
  dead: { ...alive, pid: 999_999_999 },
  elsewhere: { ...alive, host: '00000000' },
};

/** The manager of a Swarm with a service of each owner, whose containers end at the second look. */
function manager() {
  const removed: string[] = [];
  let looks = 0;
  const docker = {
    listServices: () =>
      Promise.resolve(
        Object.entries(OWNERS).map(([ID, owner]) => ({ ID, Spec: { Labels: { [RUN_LABEL]: runLabelOf(owner) } } })),
      ),
    getService: (id: string) => ({ remove: () => Promise.resolve(removed.push(id)) }),
    listTasks: () => {
      looks += 1;
      const task = { ServiceID: removed.at(-1), NodeID: 'node1', Status: { State: 'running' } };
      return Promise.resolve(looks < 2 ? [task] : []);
    },
  };
  return { engine: { docker: docker as unknown as Docker, swarmAddress: '10.0.0.1' }, removed, looks: () => looks };
}

it('removes the service of a dead campaign, once its containers have ended', async () => {
  simulateTime();
  const { engine, removed, looks } = manager();
  expect(await sweepServices(engine)).toBe(1);
  expect(removed).toEqual(['dead']);
  expect(looks()).toBe(2);
});

it('with `all` also that of another host, but never that of a living one', async () => {
  simulateTime();
  const { engine, removed } = manager();
  expect(await sweepServices(engine, { all: true })).toBe(2);
  expect(removed).toEqual(['dead', 'elsewhere']);
});

it('asks nothing of an engine that manages no Swarm: it would log an error', async () => {
  expect(await sweepServices({ docker: {} as unknown as Docker, swarmAddress: null })).toBe(0);
});
