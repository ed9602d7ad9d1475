import { isIPv4, isIPv6 } from 'node:net';
import type { NetworkInspectInfo } from 'dockerode';
import { EnvironmentError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import { RUN_LABEL } from '../../infra/docker/labels.js';
import type { Topology } from '../../cluster/topology/topology.js';
import type { Cluster, PublishedPort, StackNetwork, StackNode } from '../../cluster/components/cluster.js';
import { findKey } from '../../core/node-names.js';

export const SERVICE_LABEL = 'com.docker.compose.service';
const EVERY_ADDRESS = ['', '0.0.0.0', '::'];

/** The nodes of a run as the engine lists them, in the topology's order, and the network that they share. */
export async function discover(
  engine: Engine,
  topology: Topology,
  runId: string,
): Promise<Pick<Cluster, 'nodes' | 'network'>> {
  const containers = await engine.docker.listContainers({ all: true, filters: { label: [`${RUN_LABEL}=${runId}`] } });
  const inspected = await Promise.all(containers.map(({ Id }) => engine.docker.getContainer(Id).inspect()));
  const nodes = topology.services.map((service): StackNode => {
    const container = inspected.find(({ Config }) => Config.Labels[SERVICE_LABEL] === findKey(service));
    if (!container)
      throw new EnvironmentError(`compose started no container for ${service.name}`, { code: 'NODE_MISSING' });
    const [network] = Object.values(container.NetworkSettings.Networks);
    const ports = Object.entries(service.ports).map(([port, { container: number }]): [string, PublishedPort] => {
      const published = container.NetworkSettings.Ports[`${number}/tcp`]?.[0];
      const host = published ? hostOf(published, engine) : engine.host;
      return [port, { host, port: Number(published?.HostPort ?? 0), container: number }];
    });
    const { name, key, role, site } = service;
    return {
      name,
      ...(key !== undefined && { key }),
      role,
      ...(site && { site }),
      ref: { via: 'docker', id: container.Id },
      ip: network?.IPAddress ?? '',
      ports: new Map(ports),
    };
  });
  return { nodes, network: await networkOf(engine, runId) };
}

/** Where this machine reaches a published port: at its own address, unless it is bound as ours are, or to all. */
export function hostOf(
  { HostIp }: { HostIp: string },
  { host, bindAddress }: Pick<Engine, 'host'> & Partial<Pick<Engine, 'bindAddress'>>,
): string {
  return EVERY_ADDRESS.includes(HostIp) || HostIp === bindAddress ? host : HostIp;
}

async function networkOf(engine: Engine, runId: string): Promise<StackNetwork> {
  const [network] = await engine.docker.listNetworks({ filters: { label: [`${RUN_LABEL}=${runId}`] } });
  const found = network && readNetwork(network);
  if (!found) {
    throw new EnvironmentError('the stack has no network with an IPv4 subnet and a gateway', {
      code: 'NETWORK_MISSING',
    });
  }
  return { ...found, id: network.Id };
}

/**
 * The IPv4 side of a network, whose subnets come in any order; null without an IPv4 gateway. `usedGateway`: that of a
 * container, where the network was made without one.
 */
export function readNetwork({ Name, EnableIPv6, IPAM }: NetworkFacts, usedGateway = ''): StackNetwork | null {
  const addresses = IPAM?.Config ?? [];
  const ipv4 = addresses.find(({ Subnet }) => isIPv4(addressOf(Subnet)));
  const gateway = ipv4?.Gateway ?? usedGateway;
  if (!ipv4?.Subnet || gateway === '') return null;
  return {
    name: Name,
    subnet: ipv4.Subnet,
    gateway,
    hasIpv6: EnableIPv6 === true || addresses.some(({ Subnet }) => isIPv6(addressOf(Subnet))),
  };
}

/** The address of a subnet: 172.20.0.0 of 172.20.0.0/16. */
function addressOf(subnet = ''): string {
  return subnet.split('/')[0] ?? '';
}

/** The part of GET /networks that is used here. */
type NetworkFacts = Pick<NetworkInspectInfo, 'Name'> & Partial<Pick<NetworkInspectInfo, 'EnableIPv6' | 'IPAM'>>;
