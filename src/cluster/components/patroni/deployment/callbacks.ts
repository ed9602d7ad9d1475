import { scalarText, sectionOf } from '../values.js';
import type { Section } from '../../../deployment/section.js';
import type { VipContext } from '../../vip/deployment/context.js';

/** Words in a command that show it to be a part of the applications' way. */
const OF_THE_WAY =
  /(?<![a-z])(vip|e?ip|addr(ess)?|arping|floating|dns|route53|keepalived|haproxy|pgbouncer|bouncer|lb|balancer)(?![a-z])|(load|virtual|floating|elastic|move|set)[-_]?(v?ip|balancer)/i;

/**
 * Notes a callback of Patroni that moves an address or repoints a proxy, since the twin runs none. Where no file gives
 * a way to the leader, any callback at a change of role may be that way.
 */
export function noteCallbacks(dynamic: Section, hasWay: boolean, { hosts, findings }: VipContext): void {
  for (const file of [...hosts.network.machines.flatMap((one) => one.file ?? []), dynamic]) {
    const callbacks = sectionOf(sectionOf(file.values['postgresql'])['callbacks']);
    const name = ['on_role_change', 'on_start', 'on_stop'].find((one) => OF_THE_WAY.test(scalarText(callbacks[one])));
    if (name === undefined && (hasWay || !callbacks['on_role_change'])) continue;
    findings.changes.push({
      at: file.place('postgresql', 'callbacks', name ?? 'on_role_change').at,
      was: `postgresql.callbacks.${name ?? 'on_role_change'}`,
      why: "left out: it may move the applications' address, and the twin runs no script of yours",
      replaces: 'way',
    });
    return;
  }
}
