import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { expect, it, vi } from 'vitest';
import { nodeOf } from '../../../src/cluster/components/cluster.js';
import { patroniStatus } from '../../../src/cluster/components/patroni/client.js';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import { runHelper } from '../../../src/infra/docker/helper-container.js';
import { insertRules, rulesFor } from '../../../src/scenario/faults/packet-filter.js';
import { startClientContainer } from '../../../src/run/data/client-container.js';
import { accepts } from '../../../src/targets/inspect/connect.js';
import { withPublishedPorts } from '../../../src/targets/stack/engine-tunnel.js';
import { createNetwork } from '../../../src/targets/stack/network.js';
import { containerIdOf, requireDocker } from '../../../src/infra/remote/docker.js';
import { withTwin } from '../support/twin.js';

/** Without isolation the same attempts get through, which proves the listeners. */
it.for([
  { stack: { data: '1MB' }, outcome: 'closed' },
  { stack: { postgresql: { archive_command: 'true' } }, outcome: 'closed' },
  { stack: {}, outcome: 'open' },
])('finds the way out of $stack $outcome', ({ stack, outcome }, { skip, onTestFinished }) =>
  withTwin({ nodes: 2, dcsNodes: 1, ...stack }, async ({ docker, cluster, shell }) => {
    const { network, runId, toolsImage } = cluster;
    const isLocal = Object.values(networkInterfaces())
      .flat()
      .some((one) => one?.address === network.gateway);
    skip(!isLocal, "the engine's bridges are not on this machine");
    const second = await createNetwork(docker, `${cluster.composeProject}_second`, runId);
    const attempts = [network.gateway, second.gateway].map(async (host) => {
      const server = createServer((socket) => socket.destroy()).listen(0, host);
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      const { port } = server.address() as AddressInfo;
      return `timeout 3 bash -c ': < /dev/tcp/${host}/${port}' 2> /dev/null && echo open || echo closed`;
    });
    const script = (await Promise.all(attempts)).join('\n');
    const both = `${outcome}\n${outcome}`;
    for (const { name } of cluster.nodes) expect(await shell(name, script, 'root'), name).toBe(both);

    const client = await startClientContainer(docker, cluster, 'patroni1');
    const { stdout } = await client.run('patroni1', ['bash', '-c', `${script}\npsql -XAtc 'SELECT 1'`], {});
    expect(stdout).toBe(`${both}\n1\n`);

    const containerId = containerIdOf(nodeOf(cluster, 'patroni2'));
    await docker.getContainer(containerId).restart({ t: 0 });
    await expect.poll(() => shell('patroni2', 'cat /proc/1/comm'), { timeout: 30_000 }).toBe('s6-svscan');
    const partition = insertRules(
      rulesFor([network.subnet], network.gateway, { direction: 'both', action: 'drop' }, 'cut'),
    );
    await runHelper(docker, { image: requireDocker(toolsImage), runId, containerId, network: true, script: partition });
    expect(await shell('patroni2', script)).toBe(both);
  }),
);

/** 127.0.0.2 stands for the address at which other machines reach the engine's: ports of 127.0.0.1 are not there. */
it.for([
  { topology: 'haproxy' },
  { topology: 'consul' },
  { topology: 'zookeeper' },
  { layout: { nodes: {} }, tls: true },
])('opens only the ports of PostgreSQL to other machines: %j', async (stack, { skip, onTestFinished }) => {
  const host = '127.0.0.2';
  skip(!(await connectEngine()).isLocal || process.platform !== 'linux', 'it needs a local engine on Linux');
  vi.stubEnv('TESTCONTAINERS_HOST_OVERRIDE', host);
  onTestFinished(() => void vi.unstubAllEnvs());
  await withTwin({ nodes: 2, ...stack }, async ({ cluster }) => {
    const open = new Set<string>();
    for (const [name, { port }] of withPublishedPorts(cluster).nodes.flatMap(({ ports }) => [...ports]))
      if (await accepts({ host, port })) open.add(name);
    expect([...open].sort()).toEqual(['postgres', 'readOnly', 'readWrite']);
    expect(await patroniStatus(nodeOf(cluster, 'patroni1'))).toMatchObject({ state: 'running' });
  });
});
