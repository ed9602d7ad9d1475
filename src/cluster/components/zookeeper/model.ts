import type { DcsModel } from '../dcs.js';
import { isSince } from '../patroni/versions.js';

/** tickTime in the zoo_sample.cfg that ZooKeeper ships, and in our stack (compose/images/zookeeper/image/start). */
const TICK_MS = 2000;
/** ZooKeeper grants no session above 20 ticks, unless maxSessionTimeout is raised (ZooKeeperServer.java). */
const LONGEST_SESSION_MS = 20 * TICK_MS;
/** A follower passes on its clients' pings when the leader pings it, twice a tick (Leader.java, lead). */
const FORWARDED_MS = TICK_MS / 2;
/** Assumed for the election of a new leader of ZooKeeper. No setting bounds it. */
const ELECTION_MS = 2000;
/** The longest pause of kazoo's retries: max_delay 1 s, and max_jitter 0.4 of it (retry.py). */
const LONGEST_PAUSE_MS = 1400;

/**
 * ZooKeeper with Patroni's `zookeeper` client, which is kazoo. Sources: Patroni 4.0.7 and 4.1 (dcs/zookeeper.py), kazoo
 * 2.10 (retry.py, protocol/connection.py), ZooKeeper 3.9.
 */
export const zookeeperModel: DcsModel = {
  name: 'zookeeper',
  title: 'ZooKeeper',
  observer: 'zookeeper-watch',
  pgrep: '-x java',
  command: /QuorumPeerMain/,
  hasClusterToken: false,
  isInEverySuite: true,
  sections: {
    zookeeper: { topology: 'zookeeper' },
    exhibitor: { topology: 'zookeeper', why: 'changed: ZooKeeper without Exhibitor' },
  },
  errors: /ZooKeeper in not responding properly|Connection dropped: |Connection time-?out/,
  timing: {
    /** The followers miss a silent leader after syncLimit, which is 5 ticks. */
    election: () => 5 * TICK_MS + ELECTION_MS,
    electionSetting: 'tickTime',
    assumed: 'ZooKeeper has the tickTime of its sample file, 2 s, and its maxSessionTimeout allows the whole ttl',
    /** Under a new leader all sessions begin anew. */
    leaseRenewalMs: () => 5 * TICK_MS + ELECTION_MS,
    /**
     * The leader key is an ephemeral node: it goes with the session, whose timeout is ttl. Every request and ping
     * renews the session. The leader of ZooKeeper looks for expired sessions once a tick, and rounds their ends up
     * to the next one (ExpiryQueue.java, roundToNextInterval). A new leader begins all timers anew.
     */
    expiry: ({ ttlMs }, dcs) => {
      const minMs = Math.min(ttlMs, LONGEST_SESSION_MS);
      // A user who has set a longer ttl may have raised the limit too.
      const grantedMs = dcs?.isUnread ? ttlMs : minMs;
      return { minMs, maxMs: grantedMs + FORWARDED_MS + TICK_MS };
    },
    /**
     * - Soonest: kazoo reports the loss of its connection, which begins a cycle at once (_watcher). The read of the
     *   cluster's keys is tried again until retry_timeout, and not after a pause that would last longer (KazooRetry).
     * - Latest: kazoo notices a silent server after its read timeout, which is loop_wait − 2 s and at least 2 s
     *   (_kazoo_connect). The writes of /status and of the member wait for 1 s each, and the next cycle begins. Its
     *   last attempt may meet another silent server.
     */
    demotion: ({ loopWaitMs, retryTimeoutMs }) => {
      const readTimeoutMs = Math.max(loopWaitMs - 2000, 2000);
      const minMs = Math.max(0, retryTimeoutMs - LONGEST_PAUSE_MS);
      const maxMs = Math.max(loopWaitMs, 2000) + retryTimeoutMs + readTimeoutMs;
      return { minMs, maxMs };
    },
    /**
     * Patroni watches the leader key since 3.2. In 3.0 and 3.1 a replica can miss that a leader has given it away: its
     * watch on the folder ignores the folder's own events (cluster_watcher).
     */
    noticeMs: (loopWaitMs, _hasExpired, patroniVersion) =>
      patroniVersion === undefined || isSince(patroniVersion, '3.2') ? 0 : loopWaitMs,
  },
};
