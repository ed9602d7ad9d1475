import { hasUsersProxy } from '../../../scenario/file/users-proxy.js';
import type { Analysis } from '../analysis.js';
import { TIMEOUT, wasAbandoned } from './outage.js';

/** How much of the end of the load is looked at. Longer than the usual time-out of an attempt with its back-off. */
const LAST_MS = 10_000;

/**
 * For an outage that never ended: a remark if a node took direct writes in the end, while the user's proxy left every
 * attempt to connect without an answer. So behaves a proxy whose `maxconn` is used up. Else null.
 */
export function describeSilentProxy({ facts, scenario: { stack } }: Analysis): string | null {
  if (!hasUsersProxy(stack)) return null;
  const isLate = ({ t }: { t: number }) => t >= facts.load.toMs - LAST_MS;
  const direct = facts.directWrites.findLast((write) => isLate(write) && write.outcome === 'ok');
  const attempts = facts.unacknowledged.filter((write) => isLate(write) && !wasAbandoned(write));
  const isSilent = attempts.length > 0 && attempts.every(({ stage, code }) => stage === 'connect' && code === TIMEOUT);
  if (!direct || !isSilent) return null;
  return (
    `${direct.target} took direct writes, but the proxy answered no new connection. The attempts of the load may ` +
    'have used up its maxconn: try a higher one, or set `load:` to the pool of your application'
  );
}
