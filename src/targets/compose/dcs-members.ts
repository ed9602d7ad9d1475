import { DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { DCS } from '../../cluster/components/dcs-registry.js';
import type { KeyPlace } from '../../cluster/components/dcs.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { addressOf } from './containers.js';
import { formatMapping, type Mapping } from '../shared/map-option.js';
import type { ContainerPrograms } from './members.js';
import { reachOf } from './reach.js';
import type { UsualPort } from './usual-ports.js';
import { otherUsers } from '../shared/dcs-users.js';
import { messageOf } from '../../core/errors.js';
import type { DcsUsers } from '../../cluster/state/reading.js';

/**
 * The members of the DCS that hold this cluster's keys: containers of the project that run one, or those that `--map`
 * names. None where it is elsewhere, or does not let us in.
 * @throws Error for a mapped service that is none of them, which may change while the project starts.
 */
export async function findDcsMembers(
  engine: Engine,
  running: readonly ContainerPrograms[],
  { map, cluster, usual }: { map: readonly Mapping[]; cluster: KeyPlace; usual: UsualPort },
): Promise<StackNode[]> {
  const found = await Promise.all(
    DCS_NAMES.map(async (role) => {
      const mapped = map.filter(({ what }) => what === role);
      const nodes = running.flatMap(({ container, programs }) => {
        const own = mapped.find(({ service }) => service === container.service);
        if (mapped.length > 0 ? !own : !programs.has(role)) return [];
        const client = reachOf(container, own?.port ?? usual(role, 'client'), engine);
        if (!client) return [];
        const ip = addressOf(container);
        const name = programs.has('patroni') ? `${container.service}-${role}` : container.service;
        return [
          { name, role, ref: { via: 'docker' as const, id: container.id }, ip, ports: new Map([['client', client]]) },
        ];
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
export async function usersOfDcs([node]: readonly StackNode[], cluster: KeyPlace): Promise<DcsUsers | undefined> {
  const role = DCS_NAMES.find((name) => name === node?.role);
  if (!node || !role) return undefined;
  return DCS[role].allKeys(node).then(
    (keys) => ({ names: otherUsers(keys, cluster) }),
    (error: unknown) => ({
      names: [],
      unlisted: { dcs: role, reason: `its keys could not be listed (${messageOf(error).trim()})` },
    }),
  );
}
