import type Docker from 'dockerode';
import pRetry from 'p-retry';
import type { StackNetwork } from '../../cluster/components/cluster.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { PROJECT, PROJECT_LABEL, RUN_LABEL } from '../../infra/docker/labels.js';
import { readNetwork } from './discover.js';

/**
 * Creates a network on which containers can have fixed addresses. The engine allows those only in a subnet that was
 * asked for, so a first network finds a free one. Another stack may take it in between.
 * @throws EnvironmentError `NETWORK_MISSING`
 */
export async function createNetwork(
  docker: Docker,
  name: string,
  runId: string,
  labels: Readonly<Record<string, string>> = {},
): Promise<StackNetwork> {
  const Labels = { ...labels, [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId };
  const options = { Name: name, Driver: 'bridge', EnableIPv6: false, Labels };
  const attempt = async (): Promise<StackNetwork> => {
    const first = await docker.createNetwork(options);
    const network = readNetwork(await first.inspect());
    await first.remove();
    if (!network || network.hasIpv6) throw new Error('expected IPv4 with a gateway, and no IPv6');
    const Config = [{ Subnet: network.subnet, Gateway: network.gateway }];
    await docker.createNetwork({ ...options, IPAM: { Driver: 'default', Config } });
    return network;
  };
  try {
    return await pRetry(attempt, {
      minTimeout: 0,
      shouldRetry: ({ error }) => /overlaps|have overlapping|is already used/.test(error.message),
    });
  } catch (error) {
    throw new EnvironmentError(`the engine made no network for the stack: ${messageOf(error)}`, {
      code: 'NETWORK_MISSING',
      hint: '`patroni-chaos doctor` shows what the engine can do.',
      cause: error,
    });
  }
}
