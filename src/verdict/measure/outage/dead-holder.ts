import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import type { Write } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import { createTerm } from '../../model/timers.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import type { Outage } from './outage.js';
import { SEEN_APART_MS, type Timer } from './timers.js';

/**
 * Returns VRRP's wait for a holder of the virtual IP that has died or was cut off, in an outage without a failover. That
 * wait counts from the last advertisement, so at worst the fault comes just after one.
 */
export function measureDeadHolder(
  { fromMs, toMs, last, first }: Outage<Write>,
  { config, start, vipMoves }: Facts,
  { injections }: Analysis,
): Timer[] {
  const vrrp = config?.vip?.vrrp;
  if (!config || !vrrp || first?.node !== last.node) return [];
  const moves = vipMoves.filter(({ address }) => routeOf(config).write.startsWith(`${address}:`));
  const holder = moves.findLast(({ held, t }) => held && t < fromMs);
  const taken = moves.find(({ held, t }) => held && t > fromMs && t <= toMs + SEEN_APART_MS);
  const fault = injections.find(
    ({ step, node, beganMs }) =>
      step && traitsOf(step).takesNodeAway && node === holder?.node && Math.abs(beganMs - fromMs) <= SEEN_APART_MS,
  );
  if (!fault || !taken || taken.node === holder?.node) return [];
  const term = createTerm('holder-silence', { config, dcs: recordedDcs(start?.nodes), mode: 'gone' });
  const struckMs = Math.max(fault.beganMs, fromMs);
  const longestMs = term.longestMs(config);
  const usedMs = Math.min(Math.max(0, Math.min(taken.t, toMs) - struckMs), longestMs);
  const used = { fromMs: struckMs, toMs: struckMs + usedMs };
  return [{ ...term, used, unusedMs: Math.min(longestMs - usedMs, vrrp.advertMs) }];
}
