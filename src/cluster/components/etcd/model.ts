import type { DcsModel } from '../dcs.js';
import { etcdTls } from './tls.js';

/** etcd looks for expired leases every 500 ms (server/lease/lessor.go, runLoop). */
const EXPIRY_SCAN_MS = 500;

/** `--election-timeout`, if it is not set. */
const DEFAULT_ELECTION_MS = 1000;

/** etcd grants no lease below 1.5 election timeouts, in whole seconds (server/etcdserver/server.go, minTTL). */
function leaseMs(ttlMs: number, electionMs = DEFAULT_ELECTION_MS): number {
  return Math.max(ttlMs, Math.ceil((1.5 * electionMs) / 1000) * 1000);
}

/** Until a request and the one for the list of members have failed. With one or two members each is tried again. */
function soonestFailureMs(retryTimeoutMs: number, members: number): number {
  if (members < 3) return (5 / 6) * retryTimeoutMs;
  return retryTimeoutMs / members + (2 * members - 1) * Math.max(1000, retryTimeoutMs / (2 * members));
}

/** etcd with Patroni's `etcd3` client. Sources: Patroni 4.0.7, and those named here. */
export const etcdModel: DcsModel = {
  name: 'etcd',
  title: 'etcd',
  observer: 'etcd-watch',
  pgrep: '-x etcd',
  command: /^(\S*\/)?etcd( |$)/,
  hasClusterToken: true,
  isInEverySuite: true,
  sections: {
    etcd3: { topology: 'haproxy' },
    etcd: { topology: 'haproxy' },
  },
  errors: /Failed to get list of machines|Request to server .* failed|not a primary lessor/,
  tls: etcdTls,
  quotaVariable: 'ETCD_QUOTA_BACKEND_BYTES',
  timing: {
    expiry: ({ ttlMs }, dcs) => {
      const ms = dcs?.lacksLeases ? ttlMs : leaseMs(ttlMs, dcs?.electionMs);
      return { minMs: ms, maxMs: ms + EXPIRY_SCAN_MS };
    },
    /**
     * - Soonest: the next renewal fails, after the request and one for the list of etcd's members. The open connection
     *   gets the share of one member of retry_timeout, and a new one half of that, but at least 1 s (dcs/etcd.py,
     *   api_execute, _prepare_common_parameters).
     * - Latest, for a fault in the middle of a cycle: the write of /status waits for one member and touch_member for
     *   2 × retry_timeout, both without consequence. Patroni divides retry_timeout among the members (dcs/etcd.py,
     *   _calculate_timeouts). Then the next cycle waits for retry_timeout until the watch's cache is back, and demotes
     *   (dcs/etcd3.py; docs/reference/findings.md#late-demotion).
     */
    demotion: ({ loopWaitMs, retryTimeoutMs }, members) => {
      const minMs = loopWaitMs + soonestFailureMs(retryTimeoutMs, members);
      const maxMs = Math.max(loopWaitMs, retryTimeoutMs / members) + 3 * retryTimeoutMs;
      return { minMs, maxMs };
    },
    /**
     * A watch on all keys of the cluster wakes Patroni, whether the leader key was deleted or has expired
     * (dcs/etcd3.py, _process_event; since 2.0). See docs/reference/findings.md#election-delay.
     */
    noticeMs: () => 0,
    /** A member waits for 1 to 2 election time-outs, at random. */
    election: (dcs) => 2 * (dcs?.electionMs ?? DEFAULT_ELECTION_MS),
    electionSetting: 'election-timeout',
    /** The new leader refreshes all leases, and adds one election time-out (server/lease/lessor.go, Promote). */
    leaseRenewalMs: (dcs) => 3 * (dcs?.electionMs ?? DEFAULT_ELECTION_MS),
    assumed: 'etcd has its default election timeout of 1 s',
    quickerElection:
      "lower etcd's election timeout to 1 s and its heartbeat to 100 ms, and restart one member at a time",
  },
};
