import { formatBound } from '../../../core/units.js';
import { routeOf } from '../../../history/route.js';
import { ADDRESS_MODEL } from '../address/model.js';
import { withUsersPooler } from '../pgbouncer/model.js';
import type { RouterModel } from '../router-model.js';

/** kube-proxy writes its rules at most once a second (minSyncPeriod). Another second is for the EndpointSlice. */
const FOLLOWS_MS = 2000;

/** The Services of Kubernetes. Which pods kube-proxy has behind them is not seen. */
export const SERVICE_MODEL: RouterModel = {
  ...ADDRESS_MODEL,
  title: 'the Service',
  keepsLastLeader: true,
  whyHangs: 'a Service ends no connection to a pod that has fallen silent',
  routing: () => ({ minMs: 0, maxMs: FOLLOWS_MS, rule: '2 s taken for the Service to follow' }),
  untilGivenUp: () => ({ minMs: Number.POSITIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY }),
  noticeMs: () => FOLLOWS_MS,
  attempt: (config, mode) => {
    const { connectTimeoutMs = 0 } = routeOf(config);
    const own = {
      maxMs: connectTimeoutMs,
      rule: `connect_timeout ${formatBound(connectTimeoutMs)} for an attempt at the old pod`,
    };
    return withUsersPooler(own, config, mode);
  },
};
