import type { DcsInForce } from '../../../history/effective-config.js';
import type { DcsModel } from '../dcs.js';
import type { ProcessModel } from '../process-model.js';
import { listValues } from './command-line.js';
import { valueAt } from '../patroni/node-config.js';
import type { SettingOverrides, StackSettings } from '../settings.js';
import { namesBeside } from '../shared-hosts.js';
import type { Topology } from '../topology-schema.js';
import { formatServiceName } from './service.js';
import { findKey } from '../../../core/node-names.js';

/** Assumed for the Raft entry that ends an expired session, and for the server's timer on a busy machine. */
const SESSION_END_MS = 500;

/** Raft's heartbeat and election time-out, which Consul multiplies by raft_multiplier. */
const RAFT_TIMEOUT_MS = 1000;
/** Consul's DefaultRaftMultiplier (agent/consul/config.go). */
export const DEFAULT_RAFT_MULTIPLIER = 5;

/** Patroni sleeps through the last second of a cycle, without a query that waits for the leader key (watch). */
const UNWATCHED_MS = 1000;

/** Autopilot removes only a minority of the servers. */
const FEWEST_FOR_REMOVAL = 3;

/**
 * A server waits for 1 to 2 time-outs before it stands for election. The other one refuses it its vote while it has
 * heard of the old leader within its own wait; then the first one waits as long again (hashicorp/raft).
 */
function electionMs(dcs?: DcsInForce): number {
  return 4 * RAFT_TIMEOUT_MS * (dcs?.isUnread ? DEFAULT_RAFT_MULTIPLIER : (dcs?.raftMultiplier ?? 1));
}

/**
 * Consul with Patroni's `consul` client, which asks an agent on its own host. Sources: Patroni 4.0.7 and 4.1
 * (dcs/consul.py, utils.py), Consul 1.8.
 */
export const consulModel: DcsModel = {
  name: 'consul',
  title: 'Consul',
  observer: 'consul-watch',
  pgrep: '-x consul',
  command: /^(\S*\/)?consul( |$)/,
  hasClusterToken: false,
  hasTokens: true,
  isInEverySuite: false,
  sections: { consul: { topology: 'consul', namesAgent: true } },
  errors: /Failed to renew\/create session|Our session disappeared from Consul|waiting on consul/,
  readInForce,
  formatDnsName: (scope) => `primary.${formatServiceName(scope)}.service.consul`,
  listConfigPaths: (args) => listValues(args, '-config-file', '-config-dir'),
  timing: {
    /**
     * Consul promises to end a session between its TTL and twice its TTL after the last renewal. Its leader's timer
     * is 2 × TTL (agent/consul/session_ttl.go, createSessionTimer), so Patroni asks for a TTL of ttl / 2 (set_ttl).
     * Patroni renews it once a cycle, without health checks (`checks: []`), and has the key deleted with the session.
     * A new leader of Consul begins all timers anew (initializeSessionTimers).
     */
    expiry: ({ ttlMs }) => ({ minMs: ttlMs, maxMs: ttlMs + SESSION_END_MS }),
    /**
     * The read of the cluster's keys begins a cycle, and the leader demotes itself when its retries end (ha.py). An
     * attempt takes up to retry_timeout / 3 (set_read_timeout); none begins after retry_timeout, and none where the
     * pause before it would last that long (Retry). Where the fault comes in the middle of a cycle, the writes of
     * /status and of the member come first, an attempt each.
     */
    demotion: ({ loopWaitMs, retryTimeoutMs }) => {
      const attemptMs = retryTimeoutMs / 3;
      const minMs = loopWaitMs + 2 * attemptMs;
      const maxMs = Math.max(loopWaitMs, 2 * attemptMs) + 4 * attemptMs;
      return { minMs, maxMs };
    },
    /** Measured with a loop_wait of 10 s: three switchovers, each within 2.2 s (consul-switchover-sync). */
    noticeMs: () => UNWATCHED_MS,
    election: electionMs,
    electionSetting: 'raft_multiplier',
    // A new leader begins the timers of all sessions anew (consul: session_ttl.go, initializeSessionTimers).
    leaseRenewalMs: electionMs,
    // docs/reference/findings.md#dead-consul-server
    enoughRetryTimeoutS: 12,
    assumed: `Consul has its default raft_multiplier of ${DEFAULT_RAFT_MULTIPLIER}`,
    quickerElection: "set performance.raft_multiplier to 1 on Consul's servers, one at a time",
  },
};

/** The agent beside Patroni, which asks it. The servers of Consul are nodes of their own. */
export const CONSUL_AGENT_PROCESS: ProcessModel = { pgrep: consulModel.pgrep, roles: ['patroni'] };

/** As `dcsInForce`, for a stack with Consul. */
function readInForce(
  settings: StackSettings,
  { services, twin }: Topology,
  users: SettingOverrides | undefined,
): DcsInForce {
  const { consulChecks: sessionCheck } = settings;
  const { consulRaftMultiplier: raftMultiplier } = users ?? settings;
  const servers = services.filter(({ role }) => role === 'consul').map(({ name }) => name);
  const asksServer = (node: Topology['services'][number]): boolean =>
    (!twin || valueAt(twin.layout, ['nodes', findKey(node), 'agentIsServer']) === true) &&
    namesBeside(services, node.name).some((one) => servers.includes(one));
  const agentIsServer = services.some((node) => node.role === 'patroni' && asksServer(node));
  const cleansUp = (twin ? settings : users)?.consulCleanupDeadServers === true && servers.length >= FEWEST_FOR_REMOVAL;
  return {
    ...(sessionCheck !== '' && { sessionCheck }),
    ...(agentIsServer && { agentIsServer, ...(cleansUp && { removesServers: true }) }),
    ...(raftMultiplier === undefined ? { isUnread: true } : raftMultiplier > 1 && { raftMultiplier }),
  };
}
