import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { Duration } from '../../../core/duration.js';
import { NEWER_LABEL } from '../../../infra/docker/labels.js';
import { openEntries } from '../journal.js';
import type { FaultParameters } from '../registry.js';
import { fakeRun } from '../testing/fake-run.js';
import { ownState } from '../testing/own-state.js';

ownState();

const PORTS = { '5432/tcp': [{ HostIp: '127.0.0.1', HostPort: '40001' }] };

function inspected(labels: Record<string, string>, address: string) {
  return {
    Name: '/stack-patroni1-1',
    Config: { Image: 'patroni:1', Hostname: 'patroni1', Labels: labels },
    HostConfig: { Mounts: [{ Source: 'data' }], PortBindings: { '5432/tcp': [{ HostPort: '0' }] } },
    NetworkSettings: { Ports: PORTS, Networks: { net: { IPAddress: address, Aliases: ['patroni1'] } } },
  };
}

/** A run whose engine replaces patroni1 by the container `second`, and the requests for that. */
function runWith(labels: Record<string, string>) {
  const { context, engine, injector, seen } = fakeRun(['patroni1', 'patroni2', 'second']);
  const requests: unknown[] = [];
  const container = (id: string) => ({
    id,
    modem: engine.docker.getContainer(id).modem as Docker['modem'],
    exec: (request: Docker.ExecCreateOptions) => engine.docker.getContainer(id).exec(request),
    stop: () => Promise.resolve(),
    remove: () => Promise.resolve(),
    start: () => Promise.resolve(),
    inspect: () => Promise.resolve(inspected(labels, id === 'second' ? '10.0.0.7' : '10.0.0.2')),
  });
  context.docker = {
    getContainer: container,
    createContainer: (request: Docker.ContainerCreateOptions) => {
      // The helpers of other faults have no name.
      if (request.name === undefined) return engine.docker.createContainer(request);
      requests.push(request);
      return Promise.resolve(container('second'));
    },
  } as unknown as Docker;
  return { node: context.cluster.nodes[0], engine, injector, requests, seen };
}

const step = { fault: 'minor-upgrade', target: 'patroni1', grace: new Duration(1000, '1s') } as const;

it('replaces the container by one with the same name, volumes and published ports', async () => {
  const { node, injector, requests } = runWith({ [NEWER_LABEL]: 'patroni:1-newer' });
  await injector.inject(step);
  expect(requests).toEqual([
    expect.objectContaining({
      name: 'stack-patroni1-1',
      Image: 'patroni:1-newer',
      Hostname: 'patroni1',
      HostConfig: { Mounts: [{ Source: 'data' }], PortBindings: PORTS },
      NetworkingConfig: { EndpointsConfig: { net: { Aliases: ['patroni1'] } } },
    }),
  ]);
  expect(node).toMatchObject({ name: 'patroni1', ref: { via: 'docker', id: 'second' }, ip: '10.0.0.7' });
});

it('leaves the container alone if its image names no newer one', async () => {
  const { injector, requests } = runWith({});
  await expect(injector.inject(step)).rejects.toThrow('patroni:1 names no newer image');
  expect(requests).toEqual([]);
});

it('takes the faults that are in force into the new container, for `heal` too', async () => {
  const { engine, injector, seen } = runWith({ [NEWER_LABEL]: 'patroni:1-newer' });
  const partition: FaultParameters = {
    fault: 'partition',
    target: 'patroni1',
    from: 'everyone',
    direction: 'both',
    action: 'drop',
    ports: [],
  };
  await injector.inject(partition);
  await injector.inject({ fault: 'missing-program', target: 'patroni1', program: 'pg_rewind' });
  await injector.inject(step);
  expect(seen().slice(-2)).toEqual(['partition patroni1 reapplied', 'missing-program patroni1 reapplied']);
  expect(engine.storyOf('second').join('\n')).toMatch(/iptables-restore --noflush <<[^]*mv "\$path"/);
  expect(openEntries()[0]?.records.map(({ ref }) => ref.id)).toEqual(['second', 'second', 'second']);
});
