import type { ProxyServer } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { HANG_MS, isWithin } from '../cause/links.js';
import { findRefusedStep } from '../cause/quotes.js';
import { hasTag } from '../checks/index.js';
import type { Interval } from '../run-result.js';

/** The change with which an expectation began to be missed. What `node` logged just before it has led to it. */
export interface FirstChange {
  t: number;
  node: string;
  /** Where the change is that a proxy has taken the node out, which no node logs. */
  seenBy?: Pick<ProxyServer, 'proxy' | 'backend' | 'detail'>;
}

/** A refused command, or else a change of a node's role, or else a server that a proxy has taken out. */
export function findFirstChange(analysis: Analysis, check: string, time: Interval): FirstChange | undefined {
  const { before } = analysis.leadership;
  const refused = findRefusedStep(analysis);
  const isOfRefusal = check === 'answers' || (check === 'leader' && analysis.leadership.change === null);
  if (refused && before !== null && isOfRefusal) return { t: refused.toMs, node: before };
  // These are about the state at the end, which a node's lasting error explains.
  if (['rejoin', 'old-leader', 'convergence', 'steps'].includes(check)) return undefined;
  if (hasTag(check, 'read-route')) return findServerDown(analysis, 'postgres_ro', time);
  return findRoleChange(analysis, time) ?? findServerDown(analysis, 'postgres_rw', time);
}

/** Patroni logs a demotion or a promotion as it begins. Of a primary that has crashed, only its status tells. */
function findRoleChange({ facts, leadership }: Analysis, time: Interval): FirstChange | undefined {
  const logged = facts.logs.filter((log) => isWithin(log, time));
  const stopped = facts.members.find(
    (member) =>
      isWithin(member, time) && member.node === leadership.before && member.reachable && member.state !== 'running',
  );
  const change =
    logged.find(({ tag }) => tag === 'demoting') ?? stopped ?? logged.find(({ tag }) => tag === 'promoting');
  return change && { t: change.t, node: change.node };
}

function findServerDown({ facts }: Analysis, backend: ProxyServer['backend'], time: Interval): FirstChange | undefined {
  const all = facts.proxyServers.filter((one) => one.backend === backend);
  const wasUp = ({ proxy, server, t }: ProxyServer): boolean =>
    all.findLast((one) => one.proxy === proxy && one.server === server && one.t < t)?.up === true;
  // That a proxy drops a dead node is no news.
  const wasAlive = ({ server, t }: ProxyServer): boolean =>
    facts.members.findLast((member) => member.node === server && member.t <= t + HANG_MS)?.reachable === true;
  const down = all.find((one) => !one.up && isWithin(one, time) && wasUp(one) && wasAlive(one));
  return down && { t: down.t, node: down.server, seenBy: { proxy: down.proxy, backend, detail: down.detail } };
}
