import { HAPROXY_MODEL, HAPROXY_PROCESS } from '../../../cluster/components/haproxy/model.js';
import type { ConnectAttempt, EffectiveConfig, Member, ProxyServer, UntimedConnect } from '../../../history/events.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { NOT_SERVING } from '../failover/command-causes.js';
import { holdingsOf } from '../routes/two-holders.js';

type Attempt = Pick<ConnectAttempt, 'startMs' | 't'> & Pick<UntimedConnect, 'port'>;

/** HAProxy ends the sessions of a server at once when it marks that down. */
export const SHUTDOWN_MS = 1000;

/**
 * For a user's HAProxy, whose view of its servers is not recorded: a member that it may still have used when an attempt
 * began, and that it must have marked down before the attempt ended. Undefined also where the attempt may have hung
 * because HAProxy itself was hit, or its address moved.
 */
export function departureDuring(
  attempt: Attempt,
  config: EffectiveConfig,
  analysis: Analysis,
): Pick<ProxyServer, 'id' | 't' | 'server'> | undefined {
  const { facts } = analysis;
  if (!config.haproxy || !isProxyUntouched(attempt, config, analysis)) return undefined;
  const passes = ({ reachable, state, role }: Member): boolean =>
    reachable && state === 'running' && (attempt.port === 'read' || role === 'primary' || role === 'master');
  const gone = facts.members.find((member, index) => {
    const before = facts.members.findLast((one, place) => place < index && one.node === member.node);
    if (!before || !passes(before) || before.t > attempt.startMs) return false;
    if (passes(member) && member.role === before.role) return false;
    const checks = member.reachable || refuses(facts, member) ? 'refused' : 'silent';
    const latestMs = member.t + HAPROXY_MODEL.untilGivenUp(config, checks).maxMs;
    return attempt.startMs <= latestMs && latestMs + SHUTDOWN_MS <= attempt.t;
  });
  return gone && { id: gone.id, t: gone.t, server: gone.node };
}

/** Whether its PostgreSQL turned the next probe away. Its host is up then, and HAProxy's checks fail at once. */
function refuses({ probesByNode }: Facts, { node, t }: Member): boolean {
  return NOT_SERVING.includes(probesByNode.get(node)?.find(({ startMs }) => startMs >= t)?.code ?? '');
}

/** Whether the route ends at an HAProxy that kept its address, and had no fault, for as long as the attempt lasted. */
function isProxyUntouched(attempt: Attempt, config: EffectiveConfig, { facts, injections }: Analysis): boolean {
  const { startMs, t, port } = attempt;
  const route = routeOf(config);
  const nodes = facts.start?.nodes ?? [];
  let proxies = nodes.filter(
    ({ name, role }) => isProxyOf(name, route) && HAPROXY_PROCESS.roles.some((one) => one === role),
  );
  const holders = holdingsOf(facts).find(({ address }) => route[port].startsWith(`${address}:`))?.holders;
  if (holders) {
    const [holder, other] = holders.filter(({ fromMs, toMs }) => (fromMs ?? 0) < t && (toMs ?? Infinity) > startMs);
    if (!holder || other || (holder.toMs ?? Infinity) < t) return false;
    const host = nodes.find(({ name }) => name === holder.node)?.host ?? holder.node;
    proxies = proxies.filter((proxy) => (proxy.host ?? proxy.name) === host);
  } else if (proxies.some(({ name }) => route[port].startsWith(`${name}:`)))
    proxies = proxies.filter(({ name }) => route[port].startsWith(`${name}:`));
  const isHit = (name: string): boolean =>
    injections.some(({ node, beganMs, healed }) => node === name && beganMs < t && (healed?.t ?? Infinity) > startMs);
  return proxies.length > 0 && !proxies.some(({ name }) => isHit(name));
}
