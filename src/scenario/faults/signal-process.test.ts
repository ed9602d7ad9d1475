import { expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext, Proof } from './fault.js';
import { signalProcess, type Signal } from './signal-process.js';

/** A signal to Patroni whose script ends with that code and output. */
function send(signal: Signal, exitCode: number, stdout: string): Promise<Proof> {
  const remote = {
    exec: () => Promise.resolve({ exitCode, stdout, stderr: '' }),
    clock: () => Promise.resolve({ offset: 0, unc: 0 }),
  };
  const context = { remoteOf: () => remote, clock: { fromWall: (ms: number) => ms } } as unknown as FaultContext;
  const node = { name: 'db1', ref: { via: 'docker', id: 'db1' } } as StackNode;
  return signalProcess(node, 'patroni', signal, context).inject();
}

it('takes a script that ends with the container just after its signal for the proof', async () => {
  expect(await send('kill', 137, 'sending 12.5 pid 20\n')).toMatchObject({
    atMs: 12_500,
    text: 'patroni (pid 20) is gone, and its container with it',
  });
});

it.each<[Signal, number, string]>([
  ['kill', 137, ''],
  ['kill', 1, 'sending 12.5 pid 20\n'],
  ['stop', 137, 'sending 12.5 pid 20\n'],
])('has no proof of %s in exit code %i after %j', async (signal, exitCode, stdout) => {
  await expect(send(signal, exitCode, stdout)).rejects.toThrow('a helper container failed');
});
