import { routeOf } from '../../../history/route.js';
import { ADDRESS_MODEL } from '../address/model.js';
import { findUsersRetryMs } from '../pgbouncer/model.js';
import type { RouterModel } from '../router-model.js';

/** kube-proxy writes its rules at most once a second (minSyncPeriod). Another second is for the EndpointSlice. */
const FOLLOWS_MS = 2000;

/** The Services of Kubernetes. Which pods kube-proxy has behind them is not seen. */
export const SERVICE_MODEL: RouterModel = {
  ...ADDRESS_MODEL,
  title: 'the Service',
  keepsLastLeader: true,
  whyHangs: 'a Service ends no connection to a pod that has fallen silent',
  assumedMs: FOLLOWS_MS,
  untilGivenUp: () => ({ minMs: Number.POSITIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY }),
  noticeMs: () => FOLLOWS_MS,
  // An attempt at the old pod runs into its timeout.
  attemptMs: (config, mode) => (routeOf(config).connectTimeoutMs ?? 0) + findUsersRetryMs(config, mode),
};
