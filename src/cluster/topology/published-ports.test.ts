import { expect, it } from 'vitest';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import { readCompose } from './compose-services.js';
import { listTopologies, topologyOf } from './topology.js';

ownState();

/** The ports whose clients log in to PostgreSQL. */
const WITH_LOGIN = ['postgres', 'pgbouncer', 'readWrite', 'readOnly'];

it('publishes no port beyond the loopback but those for the clients of PostgreSQL', async () => {
  const builtIn = (await listTopologies()).map((topology) => ({ topology }));
  for (const stack of [...builtIn, { topology: 'haproxy', nodes: 4, dcsNodes: 5, programs: [] }]) {
    const { composeFile, services } = await topologyOf(stack);
    const compose = readCompose(composeFile).services;
    for (const { name, ports } of services) {
      for (const [port, { env }] of Object.entries(ports)) {
        const line = (compose[name]?.['ports'] as string[]).find((one) => one.includes(env));
        expect(line?.startsWith('127.0.0.1:'), `${stack.topology} ${name} ${port}`).toBe(!WITH_LOGIN.includes(port));
      }
    }
  }
});
