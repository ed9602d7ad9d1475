import { namesBeside } from '../../../cluster/components/shared-hosts.js';
import { formatDuration } from '../../../core/units.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Write } from '../../../history/events.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import { downWithin } from '../outage/write-outage.js';

/** Clients that went on writing to a leader which was cut off, through a proxy that was cut off with it. */
export interface OwnProxy {
  proxy: string;
  /** What the leader acknowledged of the writes that were sent after the cut. */
  acks: Write[];
}

/**
 * A cut between hosts leaves a proxy on the leader's host its way to that leader, and clients their way to that proxy.
 * Null where the route has no proxy there, or no client wrote through it: they had another one, or their commits
 * waited for a synchronous standby.
 */
export function ownProxyOf(
  { start, config, acks, faults }: Facts,
  cause: Injection | null | undefined,
): OwnProxy | null {
  if (!config || !cause?.step || !cause.effective) return null;
  if (traitsOf(cause.step).failureMode(config.patroni) !== 'isolated') return null;
  const proxy = namesBeside(start?.nodes ?? [], cause.node).find((name) => isProxyOf(name, routeOf(config)));
  if (proxy === undefined) return null;
  // The programs of a host are cut off one after the other.
  const { step: index, t: cutMs } = cause.effective;
  const ofProxy = faults.find(
    ({ stage, node, step, t }) => stage === 'effective' && node === proxy && step === index && t > cutMs,
  );
  const cut = ofProxy ?? cause.effective;
  const [fromMs, toMs] = [cut.t + cut.unc, cause.healing?.t ?? Infinity];
  const during = acks.filter(({ node, startMs, t }) => node === cause.node && startMs > fromMs && t < toMs);
  return during.length === 0 ? null : { proxy, acks: during };
}

/** Why writes were lost with a leader that was cut off together with a proxy; empty if none were. */
export function describeOwnProxy(facts: Facts, cause: Injection | null, lost: readonly Write[]): string {
  const own = ownProxyOf(facts, cause);
  const isLost = new Set(lost);
  const last = own?.acks.findLast((ack) => isLost.has(ack));
  if (!own || !last || !cause?.effective) return '';
  const fromMs = cause.effective.t;
  const writtenMs = last.t - fromMs - downWithin(facts, { fromMs, toMs: last.t });
  return (
    `The load still reached ${cause.node} through ${own.proxy} on the same host, and wrote there for ` +
    `${formatDuration(writtenMs)} after the cut, when no replica could receive it.`
  );
}
