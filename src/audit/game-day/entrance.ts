import { patroniNodes, portOf } from '../../cluster/components/cluster.js';
import { POOLER_NAMES, PROXY_MODELS, PROXY_NAMES } from '../../cluster/components/router-models.js';
import { usersAddress } from '../../cluster/components/vip/holders.js';
import { isSameRef } from '../../infra/remote/remote.js';
import type { Stake } from '../../cluster/state/kind.js';
import type { FoundProject } from '../../targets/shared/target.js';
import type { Entrance } from '../../verdict/hazards/promises.js';
import type { Drill } from '../plan/plan.js';

/** The way into a user's cluster, as far as drills can hit it. */

/** The proxies that the load comes in at. `byFiles` knows whether their address follows the leader. */
export function entranceOn(found: FoundProject, byFiles: Entrance | undefined): Entrance | undefined {
  const { routes } = found.description;
  const [route] = Object.values(routes);
  const members = patroniNodes(found);
  const role = found.nodes.find(({ name }) => name === route?.service)?.role;
  const own = PROXY_NAMES.find((name) => name === role);
  const moving = route?.write.address === undefined ? undefined : usersAddress(found, routes);
  const hosts = found.way?.virtualIps.find(({ address }) => address === moving?.address)?.hosts;
  if (!moving || !hosts)
    return own && !route?.write.address ? { program: own, count: 1 + (route?.standbys?.length ?? 0) } : undefined;
  const isBesideNodes = hosts.some(({ ref }) => members.some((member) => isSameRef(member.ref, ref)));
  const isPostgres = members.some((one) => route?.write.address?.endsWith(`:${portOf(one, 'postgres').container}`));
  const program = own ?? byFiles?.program ?? (isPostgres && isBesideNodes ? undefined : POOLER_NAMES[0]);
  const address = byFiles?.address ?? (own || !isBesideNodes ? 'shared' : 'leader');
  // Hosts that were not named may have it too, so a single one proves no single proxy.
  return program && { program, address, isBesideNodes, count: Math.max(2, hosts.length) };
}

/** Why a drill of the way in is not possible there, with the remedy. */
export function obstacleAtEntrance(
  drill: Drill,
  found: FoundProject,
  entrance: Entrance | undefined,
): string | undefined {
  if (!entrance?.address || !hitsEntrance(drill)) return undefined;
  const { title } = PROXY_MODELS[entrance.program];
  const { nodes = [] } = usersAddress(found, found.description.routes) ?? {};
  if (nodes.length < 2)
    return `Fewer than two hosts were found that have both the VIP manager and a ${title} that drills can reach. Name all of them.`;
  return undefined;
}

/** The proxy that a drill hits, if that also serves others. */
export function findSharedProxy(drill: Drill, found: FoundProject, entrance: Entrance | undefined): Stake[] {
  if (!entrance || !hitsEntrance(drill) || !found.isProxyShared) return [];
  const { program } = entrance;
  return [{ consent: program, text: `${PROXY_MODELS[program].title} also serves others, whose sessions would end.` }];
}

export function hitsEntrance({ situations }: Drill): boolean {
  return situations.some((one) => one === 'proxy-lost' || one === 'holder-lost');
}
