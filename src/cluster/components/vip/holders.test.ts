import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { expect, it } from 'vitest';
import type { Engine } from '../../../infra/docker/engine.js';
import { fakeRemotes } from '../../../scenario/faults/testing/fake-engine.js';
import type { StackNode } from '../cluster.js';
import { holdersOf } from './holders.js';

const ADDRESSES: Record<string, string> = { holder: ' 192.0.2.1/24', standby: ' 192.0.2.10/24' };

/** An engine whose containers are what their ids say. */
const docker = {
  getContainer: (id: string) => ({
    inspect: () => ({
      State: { Running: id !== 'stopped', Paused: id === 'paused' },
      NetworkSettings: { Networks: {} },
    }),
    modem: new Docker().modem,
    exec: () => {
      const text = ADDRESSES[id];
      if (text === undefined) throw new Error('exec failed');
      const frame = Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, text.length]), Buffer.from(text)]);
      return { start: () => Readable.from([frame]), inspect: () => ({ ExitCode: 0 }) };
    },
  }),
} as unknown as Engine['docker'];

const among = (...names: string[]) =>
  holdersOf(fakeRemotes(docker).remoteOf, {
    address: '192.0.2.1',
    nodes: names.map((name) => ({ name, ref: { via: 'docker', id: name } }) as StackNode),
  });

it('knows that a stopped node has no address, and claims nothing of a paused one', async () => {
  expect(await among('holder', 'standby', 'stopped', 'paused')).toMatchObject({
    holders: [{ name: 'holder' }],
    others: [{ name: 'standby' }, { name: 'stopped' }],
  });
});

it('does not take a failed command for a node without the address', async () => {
  await expect(among('holder', 'broken')).rejects.toThrow('whether broken has the address 192.0.2.1: exec failed');
});
