import type { EffectiveConfig } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import { formatBound } from '../../../core/units.js';
import type { Bound } from '../bound.js';
import { HAPROXY_MODEL } from '../haproxy/model.js';
import { addRetry, withUsersPooler } from '../pgbouncer/model.js';
import type { RouterModel } from '../router-model.js';

/**
 * For an unknown proxy to see the new leader: two checks with `inter 3s`, as Patroni's haproxy.cfg has them
 * (extras/confs/haproxy.cfg), and their answers.
 */
const PROXY_NOTICES_MS = 7000;
/** For an attempt to connect that is under way when the address leads to the new leader. */
const CLIENT_CONNECT_MS = 1000;

const policy = (text: string) => ({ text, leaderOnly: true, replicasOnly: false });

/** How long a proxy may take to see the new leader: by its settings, where those of an HAProxy are known. */
function routing(config: EffectiveConfig): Bound {
  if (config.haproxy) return HAPROXY_MODEL.routing(config);
  return { minMs: 0, maxMs: PROXY_NOTICES_MS, rule: "up to 7 s taken for a proxy's checks (two of `inter 3s`)" };
}

/** One address of a cluster that is not ours: what routes behind it, and with which settings, is not known. */
export const ADDRESS_MODEL: RouterModel = {
  title: 'the route',
  hasView: false,
  endsSessions: false,
  routing,
  leastRoutingMs: () => 0,
  // A proxy that checks Patroni may end the sessions, or leave them alone.
  untilGivenUp: (config, rest) => ({
    minMs: config.haproxy ? HAPROXY_MODEL.untilGivenUp(config, rest).minMs : 0,
    maxMs: Number.POSITIVE_INFINITY,
  }),
  polling: (config) =>
    addRetry(HAPROXY_MODEL.polling?.(config), config.pooler?.isCentral ? config.pooler.loginRetryMs : undefined),
  untilDropped: (config, isFrozen) => HAPROXY_MODEL.untilDropped?.(config, isFrozen),
  noticeMs: (config) => (config.haproxy ? HAPROXY_MODEL.noticeMs(config) : PROXY_NOTICES_MS),
  attempt: (config, mode) => {
    const { hosts = 1, connectTimeoutMs = 0 } = routeOf(config);
    const silentMs = (hosts - 1) * connectTimeoutMs;
    const silent = silentMs === 0 ? '' : `${hosts - 1} × connect_timeout ${formatBound(connectTimeoutMs)} + `;
    const own = {
      maxMs: silentMs + CLIENT_CONNECT_MS,
      rule: `${silent}1 s for an attempt that was under way`,
    };
    return withUsersPooler(own, config, mode);
  },
  writePolicy: () => policy('one address for writes'),
  readPolicy: () => policy('one address for writes'),
  describeEndpoint: (address) => `address ${address}`,
};
