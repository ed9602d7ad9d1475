import type { DcsModel } from '../dcs.js';

/** A replica sleeps this much longer than loop_wait (`watch`). */
const LONGER_SLEEP_MS = 500;
/** Patroni begins no attempt within the last second before its deadline, after a pause of up to a second (`request`). */
const UNUSED_MS = 2000;

/** Kubernetes' API, with Endpoints or ConfigMaps. Source: Patroni 4.0.7, dcs/kubernetes.py. */
export const kubernetesModel: DcsModel = {
  name: 'kubernetes',
  title: 'Kubernetes',
  observer: 'kubernetes-watch',
  pgrep: '-x kube-apiserver',
  command: /^(\S*\/)?kube-apiserver( |$)/,
  hasClusterToken: false,
  isInEverySuite: false,
  sections: {},
  errors: /KubernetesError|Kubernetes API is not responding|ObjectCache\.run|K8sConnectionFailed/,
  timing: {
    /** Nothing expires in Kubernetes. Each replica takes the key for gone when it has seen no renewal for ttl. */
    expiry: ({ ttlMs }) => ({ minMs: ttlMs, maxMs: ttlMs }),
    /**
     * The keys are read from a cache, so only writes fail. The renewal has retry_timeout. Before it, the write of the
     * member and, with bypass_api_service, the read of the API's addresses may take as long.
     */
    demotion: ({ loopWaitMs, retryTimeoutMs }) => {
      const minMs = loopWaitMs + Math.max(retryTimeoutMs / 2, retryTimeoutMs - UNUSED_MS);
      const maxMs = Math.max(loopWaitMs, retryTimeoutMs) + 3 * retryTimeoutMs;
      return { minMs, maxMs };
    },
    /** A key that is given up wakes the replicas. An expiry is no event. */
    noticeMs: (loopWaitMs, hasExpired) => (hasExpired ? loopWaitMs + LONGER_SLEEP_MS : 0),
  },
};
