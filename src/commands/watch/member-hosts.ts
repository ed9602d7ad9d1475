import { openerFor } from './hatest/connect.js';
import type { HatestHost, HatestSettings } from './hatest/hatest-settings.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { ProbedHost } from '../../scenario/workload/end-probe.js';

/** In larger clusters the passes over the list have to do: each host that is asked by itself holds a connection. */
const MOST = 5;

/**
 * Every member, to be asked by itself for the end of an outage. A pass over the list comes to the new leader only after
 * the connect time-out of each silent member before it.
 */
export function probedMembers(
  members: readonly StackNode[],
  settings: HatestSettings,
  hostOf: (member: StackNode) => HatestHost,
): ProbedHost[] {
  if (members.length > MOST) return [];
  return members.map((member) => {
    const open = openerFor(settings, () => [hostOf(member)]);
    const { name } = member;
    return { name, open: (signal, { firstByte }) => open(signal, { firstByte: () => firstByte(name) }) };
  });
}
