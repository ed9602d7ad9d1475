import type { EffectiveConfig } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import type { RouterModel } from '../router-model.js';

/** libpq's least connect_timeout, which a history without a value is judged by. */
const LEAST_CONNECT_TIMEOUT_MS = 2000;

/** One pass over the hosts: each silent host before the leader costs its connect_timeout. */
function attemptMs(config: EffectiveConfig): number {
  const { hosts = 1, connectTimeoutMs = LEAST_CONNECT_TIMEOUT_MS } = routeOf(config);
  return Math.max(0, hosts - 1) * connectTimeoutMs;
}

/** What a client with a list of hosts contributes to predictions and verdicts. */
export const LIBPQ_MODEL: RouterModel = {
  title: 'libpq',
  hasView: false,
  isDirect: true,
  endsSessions: false,
  // A session stays with its host until that host ends it.
  untilGivenUp: () => ({ minMs: Number.POSITIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY }),
  noticeMs: () => 0,
  attemptMs,
  writePolicy: (config) => policyOf(routeOf(config).write),
  readPolicy: (config) => policyOf(routeOf(config).read),
  describeEndpoint: (attribute) => `target_session_attrs=${attribute}`,
};

function policyOf(attribute: string) {
  return {
    text: `target_session_attrs=${attribute}`,
    leaderOnly: attribute === 'read-write',
    replicasOnly: attribute === 'standby',
  };
}
