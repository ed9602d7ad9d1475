import { EnvironmentError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import { readNetwork } from '../stack/discover.js';
import type { StackNetwork } from '../../cluster/components/cluster.js';
import type { Member } from './members.js';

/**
 * The first network that all members share, with the names of the others.
 * @throws EnvironmentError `NETWORK_MISSING`
 */
export async function networkOf({ docker }: Engine, members: readonly Member[]): Promise<StackNetwork> {
  const [first, ...rest] = members.map(({ container }) => Object.values(container.inspected.NetworkSettings.Networks));
  const shared = (first ?? []).filter(({ NetworkID }) =>
    rest.every((networks) => networks.some((own) => own.NetworkID === NetworkID)),
  );
  const inspected = shared.map(async ({ NetworkID, Gateway }) =>
    readNetwork(await docker.getNetwork(NetworkID).inspect(), Gateway),
  );
  const [found, ...others] = (await Promise.all(inspected)).filter((network) => network !== null);
  if (found) return { ...found, others: others.map(({ name }) => name) };
  throw new EnvironmentError('the members share no network with an IPv4 subnet and a gateway', {
    code: 'NETWORK_MISSING',
    hint: 'Projects with network_mode: host are not supported.',
  });
}
