import { formatList } from '../../core/words.js';
import type { HitHost, HitRole } from '../measure/events/hit-hosts.js';

export const ROLE_NAMES: Readonly<Record<HitRole, string>> = {
  syncStandby: 'a synchronous standby',
  dcsLeader: "the DCS's leader",
  dcsEndpoint: "the member that the leader's Patroni used",
  virtualIp: 'the virtual IP',
};

/** "2 hosts, with the DCS's leader: db1 and etcd1; etcd3.". Undefined if no fault has killed a node. */
export function describeDeadHosts(hosts: readonly HitHost[] = []): string | undefined {
  const dead = hosts.filter(({ isKilled }) => isKilled);
  if (dead.length === 0) return undefined;
  const texts = dead.map(({ nodes, spared }) => {
    const names = formatList(nodes.map(({ name }) => name));
    return spared.length > 0 ? `${names}, but not ${spared.join(' or ')} on its host` : names;
  });
  const roles = formatList([...new Set(dead.flatMap((host) => host.roles))].map((role) => ROLE_NAMES[role]));
  const areWhole = dead.every(({ spared }) => spared.length === 0);
  if (!areWhole) return `${texts.join('; ')}.${roles && ` That included ${roles}.`}`;
  return `${dead.length > 1 ? `${dead.length} hosts` : 'One host'}${roles && `, with ${roles}`}: ${texts.join('; ')}.`;
}
