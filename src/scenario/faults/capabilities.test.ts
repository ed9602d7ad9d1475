import { setMaxListeners } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import type { Engine } from '../../infra/docker/engine.js';
import { requireCapabilities, trialsOf, TRIALS, tryAll } from './capabilities.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

/** An engine that accepts every limit, and shows only that of memory in force. No script can run on it. */
function engineWithMemoryLimits(): Engine {
  const done = () => Promise.resolve();
  const createContainer = ({ Entrypoint }: { Entrypoint: string[] }) => {
    let limit = 0;
    const update = ({ Memory = 0 }) => Promise.resolve((limit = Memory));
    const container = { start: done, remove: done, update, stats: () => Promise.resolve({ memory_stats: { limit } }) };
    return Entrypoint[0] === 'bash' ? Promise.reject(new Error('no such image')) : Promise.resolve(container);
  };
  return { docker: { createContainer }, isRootless: true } as unknown as Engine;
}

const SCRIPTS = TRIALS.filter(({ how }) => 'script' in how);
const images = { names: { tools: 'tools' } };
const namesOf = (...steps: Parameters<typeof trialsOf>[0][number]['step'][]) =>
  trialsOf(steps.map((step) => ({ step }))).map(({ name }) => name);

describe('trialsOf', () => {
  it('asks of a partition only what its parameters need', () => {
    expect(namesOf({ fault: 'partition', action: 'drop', ports: [] })).toEqual(['partition']);
    expect(namesOf({ fault: 'partition', action: 'reset' })).toEqual(['partition', 'partition with action: reset']);
    expect(namesOf({ fault: 'partition', ports: [8008] })).toEqual(['partition', 'partition with ports']);
  });

  it('tries multiport where ports are given', () => {
    const [ports] = TRIALS.filter(({ name }) => name === 'partition with ports');
    expect(ports?.how).toMatchObject({ script: expect.stringContaining('-m multiport --ports') as string });
  });

  it('asks nothing for faults that every kernel can do, and once for two steps of a fault', () => {
    expect(namesOf({ fault: 'kill' }, { fault: 'cpu' }, { fault: 'cpu' })).toEqual(['cpu']);
  });
});

describe('requireCapabilities', () => {
  it('does not take a failure of the engine for something that the kernel lacks', async () => {
    const tried = requireCapabilities({ engine: engineWithMemoryLimits(), images }, [{ step: { fault: 'latency' } }]);
    await expect(tried).rejects.toMatchObject({ code: 'TRIAL_FAILED', exitCode: 3 });
  });

  it('does not believe an engine that accepts a limit without effect', async () => {
    simulateTime();
    const engine = engineWithMemoryLimits();
    await expect(requireCapabilities({ engine, images }, [{ step: { fault: 'cpu' } }])).rejects.toMatchObject({
      code: 'NOT_POSSIBLE_HERE',
      message: expect.stringMatching(/^cpu is not possible here: the engine does not show the limit/) as string,
    });
    await requireCapabilities({ engine, images }, [{ step: { fault: 'memory' } }]);
  });
});

describe('tryAll', () => {
  it.each([
    { broken: 'no script', containers: 1, crossedOut: [] },
    { broken: 'hashlimit', containers: 1 + SCRIPTS.length, crossedOut: ['bandwidth'] },
  ])('tries scripts together, and each alone if $broken fails', async ({ broken, containers, crossedOut }) => {
    let count = 0;
    const done = () => Promise.resolve(Buffer.alloc(0));
    const createContainer = ({ Entrypoint }: { Entrypoint: string[] }) => {
      if (Entrypoint[0] !== 'bash') return Promise.reject(new Error('only scripts'));
      count += 1;
      const wait = () => Promise.resolve({ StatusCode: Number(Entrypoint.join().includes(broken)) });
      return Promise.resolve({ start: done, remove: done, logs: done, wait });
    };
    const answers = await tryAll({
      engine: { docker: { createContainer }, isRootless: true } as unknown as Engine,
      images,
    });
    expect(SCRIPTS.map(({ name }) => name).filter((name) => answers.get(name)?.answer !== 'yes')).toEqual(crossedOut);
    expect(count).toBe(containers);
  });

  it('answers for each trial', async () => {
    simulateTime();
    const answers = await tryAll({ engine: engineWithMemoryLimits(), images });
    expect([...answers.keys()]).toEqual(TRIALS.map(({ name }) => name));
    expect(answers.get('memory')).toEqual({ answer: 'yes' });
    expect(answers.get('power-loss')).toEqual({
      answer: 'no',
      obstacle: 'power-loss is not possible here: a rootless engine cannot give a node its own disk',
    });
    expect(answers.get('latency')).toEqual({
      answer: 'unknown',
      obstacle: 'latency could not be tried: no such image',
    });
  });

  it('leaves open what the engine has not answered in time, and asks no more of it', async () => {
    const createContainer = vi.fn(() => new Promise(() => undefined));
    const engine = { docker: { createContainer }, isRootless: true } as unknown as Engine;
    const deadline = new AbortController();
    setMaxListeners(0, deadline.signal);
    const answers = tryAll({ engine, images, signal: deadline.signal });
    await vi.waitFor(() => expect(createContainer).toHaveBeenCalled());
    const asked = createContainer.mock.calls.length;
    deadline.abort(new Error('too slow'));
    expect((await answers).get('partition')).toEqual({
      answer: 'unknown',
      obstacle: 'partition could not be tried: too slow',
    });
    expect(createContainer).toHaveBeenCalledTimes(asked);
  });
});
