import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { findReachFromContainer } from './job-container.js';

const OWN = [{ address: '172.19.0.3', mac: '02:42:ac:13:00:03' }];
const JOB = {
  IPPrefixLen: 16,
  IPAddress: '172.19.0.3',
  MacAddress: '02:42:ac:13:00:03',
  Gateway: '172.19.0.1',
  NetworkID: 'bridge',
};
const OTHER = { IPAddress: '172.17.0.2', MacAddress: '02:42:ac:11:00:02', Gateway: '172.17.0.1', NetworkID: 'bridge' };

/** An engine with one container for each endpoint. The id of a network is the name of its driver. */
function findAmong(endpoints: object[], isDesktop = false) {
  const docker = {
    listContainers: () => Promise.resolve(endpoints.map((one) => ({ NetworkSettings: { Networks: { one } } }))),
    getNetwork: (Driver: string) => ({ inspect: () => Promise.resolve({ Driver }) }),
  };
  return findReachFromContainer(docker as unknown as Docker, { isDesktop }, OWN);
}

it("goes through the gateway of the job's own network, and publishes on the loopback only", async () => {
  expect(await findAmong([OTHER, JOB])).toMatchObject({
    host: '172.19.0.1',
    bindAddress: '127.0.0.1',
    jobAddress: '172.19.0.3',
  });
});

it('stays on the loopback with Docker Desktop', async () => {
  expect(await findAmong([JOB], true)).toMatchObject({ host: 'host.docker.internal', bindAddress: '127.0.0.1' });
});

it.each([
  ['a container of another engine', OTHER],
  ['the same address on another engine', { ...JOB, MacAddress: '5e:01:02:03:04:05' }],
  ["the host's network", { IPAddress: '', MacAddress: '', Gateway: '', NetworkID: 'host' }],
  ['an internal network', { ...JOB, Gateway: '' }],
  ['a network whose gateway is a router', { ...JOB, NetworkID: 'macvlan' }],
])('finds no gateway for %s', async (_name, endpoint) => {
  expect(await findAmong([endpoint])).toBeUndefined();
});
