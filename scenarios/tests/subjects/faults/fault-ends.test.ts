import { join } from 'node:path';
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { startCluster } from '../../../../src/commands/library/start-cluster.js';
import { readHistory } from '../../../../src/history/read.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { runHelper } from '../../../../src/infra/docker/helper-container.js';
import { parseRunLabel, RUN_LABEL } from '../../../../src/infra/docker/labels.js';
import { findImages } from '../../../../src/infra/images/images.js';
import { REPORTS } from '../../support/cli.js';

/** The container of a node of this process's stack. */
async function containerNamed(docker: Docker, node: string): Promise<Docker.ContainerInfo> {
  const all = await docker.listContainers({ filters: { label: [`com.docker.compose.service=${node}`] } });
  const own = all.find(({ Labels }) => parseRunLabel(Labels[RUN_LABEL] ?? '')?.pid === process.pid);
  if (!own) throw new Error(`${node} does not run`);
  return own;
}

it('a cut follows its peer to another address, and a fault that something else ends is named', async () => {
  await using cluster = await startCluster({
    name: 'fault-ends',
    out: join(REPORTS, 'fault-ends'),
    stack: { topology: 'minimal', profile: 'fast' },
    load: { writesPerSecond: 20, readsPerSecond: 10 },
  });
  const engine = await connectEngine();
  const { docker } = engine;
  const leader = cluster.leader() ?? '';
  const target = leader === 'patroni1' ? 'patroni2' : 'patroni1';
  const [ofLeader, ofReplica] = await Promise.all([containerNamed(docker, leader), containerNamed(docker, target)]);
  const replica = docker.getContainer(ofReplica.Id);
  const [image, runId] = [(await findImages(engine)).names.tools, ofReplica.Labels[RUN_LABEL] ?? ''];
  const [network = ''] = Object.keys(ofReplica.NetworkSettings.Networks);
  const firstAddress = ofReplica.NetworkSettings.Networks[network]?.IPAddress ?? '';
  /** A stack's nodes have fixed addresses, but those of a user's project need not. The replica must be down. */
  const moveReplica = async (IPv4Address: string): Promise<void> => {
    await docker.getNetwork(network).disconnect({ Container: ofReplica.Id });
    const EndpointConfig = { IPAMConfig: { IPv4Address }, Aliases: [target] };
    await docker.getNetwork(network).connect({ Container: ofReplica.Id, EndpointConfig });
  };
  const cut = () => cluster.inject({ fault: 'partition', target: leader, from: target });

  await cut();
  await cluster.inject({ fault: 'kill', target, id: 'dead' });
  await moveReplica(firstAddress.replace(/\d+$/, '100'));
  await cluster.heal('dead');
  const connect = `timeout 2 bash -c ': < /dev/tcp/${leader}/5432' || echo "ended with $?"`;
  await cluster.step({ exec: connect, target, expect: { output: 'ended with 124' } });
  await cluster.heal();

  await cut();
  await runHelper(docker, { image, runId, containerId: ofLeader.Id, network: true, script: 'iptables -F' });
  await cluster.heal();

  await cut();
  await replica.stop({ t: 0 });
  await moveReplica(firstAddress);
  await replica.start();
  await cluster.heal();

  await cluster.inject({ fault: 'kill', target });
  await replica.start();
  await cluster.heal();

  await cluster.inject({ fault: 'pause', target });
  await replica.unpause();
  await cluster.heal();

  await cluster.waitForRecovery();
  await cluster.inject({ fault: 'process', target, process: 'postmaster', signal: 'stop' });
  await runHelper(docker, { image, runId, containerId: ofReplica.Id, processes: true, script: 'pkill -CONT postgres' });
  await cluster.heal();

  // Nothing touches these.
  await cluster.inject({ fault: 'dns-outage', target });
  await cluster.inject({ fault: 'missing-program', target, program: 'pg_rewind' });
  await cluster.inject({ fault: 'cpu', target: 'etcd1', cores: 0.5 });
  await cluster.inject({ fault: 'process', target, process: 'patroni', signal: 'keep-down' });
  await cluster.inject({ fault: 'process', target, process: 'postmaster', signal: 'stop' });
  await cluster.heal();

  const { result } = await cluster.finish();
  const stages = (await readHistory(join(cluster.directory, 'history.ndjson'))).filter((one) => one.kind === 'fault');
  const moved = `${target} came back at another address`;
  expect(stages.filter(({ stage }) => stage === 'reapplied').map(({ proof }) => proof)).toEqual([
    expect.stringContaining(moved),
  ]);
  expect(stages.filter(({ stage }) => stage === 'healing').map(({ lapse, unchecked }) => lapse ?? unchecked)).toEqual([
    undefined,
    undefined,
    'its packet rules were removed',
    expect.stringContaining(moved),
    `something else had started ${target}`,
    `something else had thawed ${target}`,
    'something else had continued postmaster',
    ...Array.from({ length: 5 }, () => undefined),
  ]);
  expect([result.verdict, result.cause]).toEqual([
    'inconclusive',
    `The fault partition of ${leader} did not last until its heal: its packet rules were removed.`,
  ]);
});
