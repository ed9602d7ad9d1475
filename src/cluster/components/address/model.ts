import { routeOf } from '../../../history/route.js';
import { HAPROXY_MODEL } from '../haproxy/model.js';
import { addRetry, findUsersRetryMs } from '../pgbouncer/model.js';
import type { RouterModel } from '../router-model.js';

/**
 * For an unknown proxy to see the new leader: two checks with `inter 3s`, as Patroni's haproxy.cfg has them
 * (extras/confs/haproxy.cfg), and their answers.
 */
const PROXY_NOTICES_MS = 7000;

const policy = (text: string) => ({ text, leaderOnly: true, replicasOnly: false });

/** One address of a cluster that is not ours: what routes behind it, and with which settings, is not known. */
export const ADDRESS_MODEL: RouterModel = {
  title: 'the route',
  hasView: false,
  endsSessions: false,
  assumedMs: PROXY_NOTICES_MS,
  // A proxy that checks Patroni may end the sessions, or leave them alone.
  untilGivenUp: (config, rest) => ({
    minMs: config.haproxy ? HAPROXY_MODEL.untilGivenUp(config, rest).minMs : 0,
    maxMs: Number.POSITIVE_INFINITY,
  }),
  polling: (config) =>
    addRetry(HAPROXY_MODEL.polling?.(config), config.pooler?.isCentral ? config.pooler.loginRetryMs : undefined),
  untilDropped: (config, isFrozen) => HAPROXY_MODEL.untilDropped?.(config, isFrozen),
  noticeMs: (config) => (config.haproxy ? HAPROXY_MODEL.noticeMs(config) : PROXY_NOTICES_MS),
  attemptMs: (config, mode) => {
    const { hosts = 1, connectTimeoutMs = 0 } = routeOf(config);
    return (hosts - 1) * connectTimeoutMs + findUsersRetryMs(config, mode);
  },
  writePolicy: () => policy('one address for writes'),
  readPolicy: () => policy('one address for writes'),
  describeEndpoint: (address) => `address ${address}`,
};
