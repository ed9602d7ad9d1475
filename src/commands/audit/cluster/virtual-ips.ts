import { memberName } from '../../../cluster/components/patroni/node-config.js';
import type { VirtualIp } from '../../../cluster/components/vip/virtual-ip.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { formatList } from '../../../verdict/rules/describe.js';
import type { Input } from '../input.js';
import type { ClusterEntry } from './describe.js';

/** One way in for each virtual IP. It leads to the nodes that a vip-manager names. */
export function virtualIpEntries({ imported }: Input, hostOf: (program: string) => string): ClusterEntry[] {
  const { virtualIps = [], nodes = new Map<string, never>() } = imported?.read ?? {};
  const groups = grouped(virtualIps, ({ program, address }) => `${program} ${address.value}`);
  return [...groups].map(([name, all]) => {
    const names = all.flatMap((one) => ('key' in one ? (one.value?.value ?? []) : []));
    const targets = [...nodes].flatMap(([node, { values }]) => {
      const text = names.find((one) => one === memberName(values));
      return text === undefined ? [] : [{ host: hostOf(node), text, isOdd: false }];
    });
    return { name, detail: describeMoves(all), targets };
  });
}

function describeMoves(all: readonly VirtualIp[]): string {
  const keys = all.flatMap((one) => ('key' in one ? (one.key?.value ?? 'no key') : []));
  if (keys.length > 0) return `follows ${formatList(keys)}`;
  const tracks = all.flatMap((one) => ('tracks' in one ? one.tracks : []));
  return tracks.length > 0 ? `tracks ${formatList(tracks)}` : 'tracks no script';
}
