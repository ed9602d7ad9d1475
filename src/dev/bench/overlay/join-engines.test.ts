import type Dockerode from 'dockerode';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import type { Engine } from '../../../docker/engine.js';
import { joinEngines } from './join-engines.js';

/** An engine with one container of that ID. */
function engineWith(id: string) {
  const events = new PassThrough();
  const docker = {
    getContainer: (asked: string) => ({ id: asked, on: id }),
    listContainers: () => Promise.resolve([{ Id: id }]),
    createContainer: () => Promise.resolve({ id: `helper of ${id}` }),
    getEvents: () => Promise.resolve(events),
  };
  return { engine: { docker: docker as unknown as Dockerode } as Engine, events };
}

const [first, second] = [engineWith('a'), engineWith('b')];
const { docker } = joinEngines([first.engine, second.engine]);

it('asks the engine that has the container, and starts helpers there', async () => {
  expect((await docker.listContainers()).map(({ Id }) => Id)).toEqual(['a', 'b']);
  expect(docker.getContainer('b')).toEqual({ id: 'b', on: 'b' });
  const besides = [{ NetworkMode: 'container:b' }, { NetworkMode: 'none', PidMode: 'container:b' }];
  for (const HostConfig of [...besides, { NetworkMode: 'none', VolumesFrom: ['b'] }]) {
    const { id } = await docker.createContainer({ HostConfig });
    expect(docker.getContainer(id)).toEqual({ id: 'helper of b', on: 'b' });
  }
  expect((await docker.createContainer({ HostConfig: { NetworkMode: 'none' } })).id).toBe('helper of a');
});

it('joins events by whole lines, and breaks when an engine ends', async () => {
  const joined = await docker.getEvents();
  let text = '';
  joined.on('data', (chunk: Buffer) => void (text += chunk.toString()));
  first.events.write('{"of":');
  second.events.write('{"of":"b"}\n');
  await vi.waitFor(() => expect(text).toBe('{"of":"b"}\n'));
  first.events.write('"a"}\n');
  await vi.waitFor(() => expect(text).toBe('{"of":"b"}\n{"of":"a"}\n'));
  second.events.end();
  const [error] = (await once(joined, 'error')) as Error[];
  expect(error?.message).toContain('an engine ended');
});
