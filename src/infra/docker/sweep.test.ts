import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { newRunOwner, runLabelOf, RUN_LABEL } from './labels.js';
import { avoidableLeftovers, listResources, removeStacks, sweepDeadRuns } from './sweep.js';

/** An engine with one container for each owner. `removed` gets the labels of those that are removed. */
function engineWith(runs: readonly string[], removed: string[]): Docker {
  return {
    listContainers: () => Promise.resolve(runs.map((run) => ({ Id: run, Labels: { [RUN_LABEL]: run } }))),
    listNetworks: () => Promise.resolve([]),
    listVolumes: () => Promise.resolve({ Volumes: null }),
    getContainer: (id: string) => ({ remove: () => Promise.resolve(void removed.push(id)) }),
  } as unknown as Docker;
}

it('`down` removes kept stacks, but none of a process that still runs', async () => {
  const running = newRunOwner(true);
  const over = { ...running, pid: 999_999_999 };
  const elsewhere = { ...over, scope: 'other' };
  const [ofRunning, ofOver, ofElsewhere] = [running, over, elsewhere].map(runLabelOf) as [string, string, string];
  for (const [all, expected] of [
    [false, [ofOver]],
    [true, [ofOver, ofElsewhere]],
  ] as const) {
    const removed: string[] = [];
    await removeStacks(engineWith([ofRunning, ofOver, ofElsewhere], removed), { all });
    expect(removed).toEqual(expected);
  }
});

/** An engine with a network for each of two dead runs. It answers the removal of the first with this status. */
function engineThatRefuses(statusCode: number): Docker {
  const networks = ['held', 'free'].map((Id) => ({
    Id,
    Labels: { [RUN_LABEL]: runLabelOf({ ...newRunOwner(false), pid: 999_999_999 }) },
  }));
  const refusal = Object.assign(new Error('refused'), { statusCode });
  return {
    listContainers: () => Promise.resolve([]),
    listNetworks: () => Promise.resolve(networks),
    listVolumes: () => Promise.resolve({ Volumes: null }),
    getNetwork: (id: string) => ({ remove: () => (id === 'held' ? Promise.reject(refusal) : Promise.resolve()) }),
  } as unknown as Docker;
}

it('a network that the engine holds on to stops no sweep, and is not reported as removed', async () => {
  expect(await sweepDeadRuns(engineThatRefuses(403))).toMatchObject([{ networks: ['free'] }]);
  await expect(sweepDeadRuns(engineThatRefuses(500))).rejects.toThrow('refused');
});

it('a run is blamed for a network that it could have removed, and for no other', async () => {
  const docker = engineThatRefuses(403);
  expect(await avoidableLeftovers(docker, await listResources(docker))).toMatchObject([{ networks: ['free'] }]);
});
