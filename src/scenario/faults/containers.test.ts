import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { Duration } from '../../core/duration.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { restartContainer } from './containers.js';
import type { FaultContext } from './fault.js';

/** Restarts a node that is reached at `host`; its container then has another address than before. */
function restartElsewhere(host: string) {
  let starts = 0;
  const container = {
    restart: () => Promise.resolve((starts += 1)),
    inspect: () =>
      Promise.resolve({
        State: { Running: true, StartedAt: String(starts) },
        NetworkSettings: { Networks: { net: { IPAddress: `10.0.0.${starts + 2}` } } },
      }),
  };
  const docker = { getContainer: () => container } as unknown as Docker;
  const ports = new Map([['rest', { host, port: 1, container: 1 }]]);
  const node: StackNode = { name: 'patroni1', role: 'patroni', ref: { via: 'docker', id: 'a' }, ip: '10.0.0.2', ports };
  const context = { docker, clock: { now: () => 0 } } as unknown as FaultContext;
  return restartContainer(node, new Duration(1000, '1s'), context).inject();
}

it('refuses a node that is reached at its address and comes back with another one', async () => {
  await expect(restartElsewhere('10.0.0.2')).rejects.toThrow('another address: 10.0.0.3 after 10.0.0.2');
  await expect(restartElsewhere('127.0.0.1')).resolves.toMatchObject({ atMs: 0 });
});
