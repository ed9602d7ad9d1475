import { DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { DCS } from '../../cluster/components/dcs-registry.js';
import type { KeyPlace } from '../../cluster/components/dcs.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { addressOf } from './containers.js';
import { formatMapping, type Mapping } from '../shared/map-option.js';
import { runs } from '../inspect/running.js';
import type { ContainerHost } from './hosts.js';
import { reachOf } from './reach.js';
import type { UsualPort } from '../find/usual-ports.js';
import { listKeys, otherUsers } from '../shared/dcs-users.js';
import type { DcsUsers } from '../../cluster/state/reading.js';

interface DcsSearch {
  map: readonly Mapping[];
  cluster: KeyPlace;
  usual: UsualPort;
  /** Patroni's token for Consul's ACLs. */
  token?: string | undefined;
}

/**
 * The members of the DCS that hold this cluster's keys: containers of the project that run one, or those that `--map`
 * names. None where it is elsewhere, or does not let us in.
 * @throws Error for a mapped service that is none of them, which may change while the project starts.
 */
export async function findDcsMembers(
  engine: Engine,
  running: readonly ContainerHost[],
  { map, cluster, usual, token }: DcsSearch,
): Promise<StackNode[]> {
  const found = await Promise.all(
    DCS_NAMES.map(async (role) => {
      const mapped = map.filter(({ what }) => what === role);
      const nodes = running.flatMap((host) => {
        const { container } = host;
        const own = mapped.find(({ service }) => service === container.service);
        if (mapped.length > 0 ? !own : !runs(host, role)) return [];
        const reached = reachOf(container, own?.port ?? usual(role, 'client'), engine);
        if (!reached) return [];
        const client = { ...reached, ...(token && DCS[role].model.hasTokens && { authorization: `Bearer ${token}` }) };
        const ip = addressOf(container);
        const name = runs(host, 'patroni') ? `${container.service}-${role}` : container.service;
        return [{ name, role, ref: host.ref, ip, ports: new Map([['client', client]]) }];
      });
      const reads = nodes.map((node) => DCS[role].read(node, cluster, 2000).catch(() => []));
      const holdsKeys = (await Promise.all(reads)).some((keys) => keys.some(({ key }) => key === 'leader'));
      return holdsKeys ? nodes : [];
    }),
  );
  const named = map.filter(({ what }) => DCS_NAMES.some((role) => role === what));
  const members = found.find(([first]) => first && first.role === (named[0]?.what ?? first.role)) ?? [];
  const isFound = ({ what, service }: Mapping): boolean =>
    members.some(
      ({ role, ref }) =>
        role === what && running.some(({ container }) => container.id === ref.id && container.service === service),
    );
  const missing = named.find((one) => !isFound(one));
  if (missing) throw new Error(`expected a DCS that shows this cluster's keys in ${formatMapping(missing)}, got none`);
  return members;
}

/** Who else has keys in that DCS, or why that is unknown. */
export async function usersOfDcs(
  [node]: readonly StackNode[],
  cluster: KeyPlace,
  running: readonly ContainerHost[],
): Promise<DcsUsers | undefined> {
  const role = DCS_NAMES.find((name) => name === node?.role);
  if (node && role) {
    const { keys, whyUnlisted: reason } = await listKeys(DCS[role], node, cluster);
    return { names: otherUsers(keys, cluster), ...(reason !== undefined && { unlisted: { dcs: role, reason } }) };
  }
  // A fault on a member's container also hits a DCS in it that has not let us in.
  const dcs = DCS_NAMES.find((name) => running.some((host) => runs(host, 'patroni') && runs(host, name)));
  return dcs && { names: [], unlisted: { dcs, reason: 'its keys could not be read' }, isBesideMembers: true };
}
