import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';
import type { Reach } from './endpoint.js';

/** Docker and Podman put one of these files into each container. */
const CONTAINER_MARKS = ['/.dockerenv', '/run/.containerenv'];

interface OwnAddress {
  address: string;
  mac: string;
}

/** Whether this process runs in a container, of whichever engine. */
export function isInContainer(): boolean {
  return CONTAINER_MARKS.some((mark) => existsSync(mark));
}

/**
 * How this process reaches published ports if it runs in a container of that engine, as a CI job with a mounted socket
 * does. Otherwise undefined. Like Testcontainers, it goes through a bridge's gateway. The ports stay on the
 * loopback of the engine's machine, and `relayPorts` leads there.
 */
export async function findReachFromContainer(
  docker: Docker,
  { isDesktop }: { isDesktop: boolean },
  own: readonly OwnAddress[] = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses),
): Promise<Reach | undefined> {
  const sibling = { isLocal: false, isSibling: true, bindAddress: '127.0.0.1' };
  // An engine that lists a container without its networks must not count as one that does not answer.
  const containers: Partial<Docker.ContainerInfo>[] = await docker.listContainers();
  const endpoints = containers.flatMap(({ NetworkSettings }) => Object.values(NetworkSettings?.Networks ?? {}));
  for (const { IPAddress, MacAddress, Gateway, NetworkID } of endpoints) {
    // The host name proves nothing: GitLab and Jenkins set their own.
    if (Gateway === '' || !own.some(({ address, mac }) => address === IPAddress && mac === MacAddress)) continue;
    // Docker Desktop publishes on the user's computer, which has none of the addresses of its virtual machine.
    if (isDesktop) return { ...sibling, host: 'host.docker.internal' };
    // The gateway of a macvlan network is a router, not the engine's machine.
    const { Driver } = await docker.getNetwork(NetworkID).inspect();
    if (Driver === 'bridge') return { ...sibling, host: Gateway, jobAddress: IPAddress };
  }
  return undefined;
}
