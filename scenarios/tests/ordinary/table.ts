import { listCells, type Answer, type Line, type Setup } from './cell.js';

/*
 * The right answers for the folders in setups/. They were derived from the files, before any run. Change one only if
 * the files show that it is wrong, and never to match a result.
 *
 * - A dead or cut-off leader costs at least ttl − loop_wait. It costs at most ttl + 4.5 s + the route's time. The 4.5 s
 *   are etcd's scan for expired leases (0.5 s), the question to the dead leader (2 s), the election and the promotion.
 * - A stopped leader releases its key, so it costs at most 6 s + the route's time. A connection can also wait at its silent
 *   host until HAProxy drops that: inter + fall × inter + (fall − 1) × fastinter. After a switchover, the old leader can
 *   refuse writers for fall × inter after its shutdown.
 * - HAProxy's time is downinter + (rise − 1) × fastinter, and both are `inter` by default.
 * - keepalived's time is rise × interval + 3.6 × advert_int. `fall` plays no part in admitting a node.
 * - Linux repeats an unanswered connection attempt after 19 s, and then after 35 s. A limit for a virtual IP allows that.
 * - HAProxy has `maxconn 200`. The load leaves about 50 attempts waiting on a stopped host, and the prober as many again.
 * - A killed Patroni is back within seconds, and PostgreSQL goes on meanwhile.
 * - A killed HAProxy costs a new connection if clients have another. Otherwise it costs its restart and one check.
 * - A replica that is promoted by hand gets no write through HAProxy, whose check asks for the leader key.
 * - A crashed PostgreSQL costs at most loop_wait + 3 s + the route's time, and a switchover as much as a stopped leader.
 * - A silent synchronous standby costs at least ttl − loop_wait, and at most ttl + loop_wait + 2 s.
 * - Without a quorum, the leader stays writable only in failsafe mode.
 */

const pass = (least: number, most: number): Answer => ({ verdict: 'pass', outage: [least, most] });
const undecided = (least: number, most: number): Answer => ({ verdict: 'inconclusive', outage: [least, most] });
const ttl = (seconds: number): Line => ({ file: /\.yml$/, text: `ttl: ${seconds}` });
const NO_OUTAGE = pass(0, 0);
const NO_FAILSAFE: Answer = { verdict: 'fail', outage: 'endless', line: { lacks: 'failsafe_mode' } };

const TABLE: Readonly<Record<string, Setup>> = {
  'lone-patroni': {
    limit: '--rto 40s',
    router: 'libpq',
    line: ttl(30),
    sound: {
      'leader-kill': pass(20, 34.5),
      'leader-stop': pass(0, 6),
      'leader-network-loss': pass(20, 34.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_FAILSAFE,
    },
    // The fix is so near the limit that the hosts of etcd, which one file does not tell, become a question.
    mistake: { file: /patroni\.yml/, from: 'ttl: 30', to: 'ttl: 50', outage: [40, 54.5], afterFix: 'inconclusive' },
  },
  'compose-variables': {
    limit: '--rto 30s',
    router: 'libpq',
    line: ttl(20),
    sound: {
      'leader-kill': pass(15, 24.5),
      'leader-stop': pass(0, 6),
      'leader-network-loss': pass(15, 24.5),
      // Patroni is the container's first process, so PostgreSQL dies and restarts with it.
      'patroni-kill': { ...pass(0.5, 24.5), line: { file: /compose\.yml/, text: 'entrypoint: [patroni]' } },
      'etcd-quorum-loss': NO_OUTAGE,
    },
    // The second of two nodes has no standby after the failover.
    mistake: {
      file: /compose\.yml/,
      from: 'max_connections: 100',
      to: "synchronous_standby_names: '*'",
      outage: 'endless',
    },
  },
  'swarm-placement': {
    limit: '--rto 45s',
    router: 'libpq',
    line: ttl(30),
    // etcd's leader dies too. Its successor comes within two election timeouts, and lets every lease begin anew.
    sound: {
      'leader-kill': pass(20, 38.5),
    },
    // Patroni then knows only the member on the first node's machine.
    mistake: {
      file: /compose\.yml/,
      from: /(?<=advertise-client-urls=http:..)store-[bc]/g,
      to: 'store-a',
      line: { file: /compose\.yml/, text: 'advertise-client-urls' },
      outage: 'endless',
    },
  },
  'haproxy-one-port': {
    limit: '--rto 45s',
    router: 'haproxy',
    line: ttl(30),
    sound: {
      'leader-kill': pass(23, 40.5),
      'leader-stop': pass(3, 18),
      'leader-network-loss': pass(23, 40.5),
      'patroni-kill': NO_OUTAGE,
      // Nothing is lost, and there is no port for reads that could miss a limit.
      'etcd-quorum-loss': { ...NO_FAILSAFE, verdict: 'pass', limit: '--rpo 0' },
    },
    mistake: {
      file: /haproxy\.cfg/,
      from: 'inter 3s fall 3 rise 2',
      to: 'inter 10s fall 3 rise 3',
      outage: [40, 64.5],
    },
    planted: {
      // The failover is as quick as ever, but open sessions stay with the dead host.
      'kept-sessions': {
        scenario: 'leader-kill',
        file: /haproxy\.cfg/,
        from: ' on-marked-down shutdown-sessions',
        to: '',
        line: { file: /haproxy\.cfg/, text: 'default-server' },
        outage: [23, 40.5],
      },
      // The key can expire 20 s after the kill. HAProxy has dropped the old leader 6 s to 9 s after it.
      'late-restart': {
        scenario: 'patroni-kill',
        file: /patroni\.service/,
        from: 'RestartSec=1',
        to: 'RestartSec=24',
        outage: [10, 40.5],
      },
    },
    tight: {
      'postmaster-kill': { limit: '--rto 9s', outage: [0.5, 19], line: { file: /\.yml$/, text: 'loop_wait: 10' } },
      switchover: { limit: '--rto 5s', outage: [3, 15], line: { file: /haproxy\.cfg/, text: 'inter 3s' } },
    },
  },
  'haproxy-two-ports': {
    limit: '--rto 45s',
    router: 'haproxy',
    line: ttl(30),
    sound: {
      'leader-kill': pass(23, 40.5),
      'leader-stop': pass(3, 18),
      'leader-network-loss': pass(23, 40.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
      // Its unit restarts it after 5 s. It may then send writes to replicas until its first checks, within 3 s.
      'haproxy-kill': pass(5, 11),
      'replica-promoted': NO_OUTAGE,
    },
    // Only the first node can get writes.
    mistake: {
      file: /haproxy\.cfg/,
      from: '8008\n    server pg-3 pg-3.example.org:5432 check port 8008\n\n',
      to: '8008 disabled\n    server pg-3 pg-3.example.org:5432 check port 8008 disabled\n\n',
      line: { file: /haproxy\.cfg/, text: 'disabled' },
      outage: 'cut-short',
    },
  },
  'haproxy-on-every-node': {
    limit: '--rto 50s',
    router: 'haproxy',
    line: ttl(30),
    // etcd's leader may die too. Its successor comes within two election timeouts, and adds a third to every lease.
    sound: {
      'leader-kill': pass(28, 43.5),
      'leader-stop': pass(3, 15),
      'leader-network-loss': pass(28, 43.5),
      // With `fastinter 1s`, HAProxy marks a node down whose Patroni is away for 2 s.
      'patroni-kill': pass(0, 7),
      'etcd-quorum-loss': NO_OUTAGE,
      'haproxy-kill': pass(0, 2),
    },
    mistake: {
      file: /etcd\.conf/,
      from: 'ETCD_ELECTION_TIMEOUT="1000"',
      to: 'ETCD_ELECTION_TIMEOUT="10000"',
      outage: [48, 70.5],
    },
  },
  'keepalived-on-leader': {
    limit: '--rto 40s',
    router: 'keepalived-leader',
    line: ttl(20),
    sound: {
      'leader-kill': pass(18, 31.1),
      'leader-stop': pass(0.5, 12.6),
      'leader-network-loss': pass(18, 31.1),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
    },
    mistake: { file: /keepalived\.conf/, from: 'rise 1', to: 'rise 9', outage: [44, 55.1] },
  },
  'keepalived-over-proxies': {
    limit: '--rto 30s',
    router: 'keepalived',
    line: ttl(20),
    sound: {
      'leader-kill': pass(17, 28.5),
      'leader-stop': pass(2, 12),
      'leader-network-loss': pass(17, 28.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
      // The other keepalived takes the address after 3.6 s, and a session ends with TCP's next retransmission.
      'haproxy-kill': pass(2, 8),
    },
    // A lucky run meets the limit, but its worst case does not.
    mistake: { file: /haproxy\.cfg/, from: 'inter 2s', to: 'inter 2s fastinter 2s downinter 20s', outage: [17, 46.5] },
  },
  'vip-manager': {
    limit: '--rto 40s',
    router: 'vip-manager',
    line: ttl(25),
    // The route's time is vip-manager's interval of 1 s.
    sound: {
      'leader-kill': pass(20, 30.5),
      'leader-stop': pass(0, 7),
      'leader-network-loss': pass(20, 30.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
    },
    // The leader key has Patroni's name of the node, so neither replica would ever take the address.
    mistake: {
      file: /db[23]\/vip-manager\.yml/,
      from: 'trigger-value: db',
      to: 'trigger-value: billing-db',
      outage: 'cut-short',
    },
  },
  'consul-dns': {
    limit: '--rto 45s',
    router: 'libpq',
    // A test cluster has no clients that ask Consul's DNS, so nothing can pass. The ranges are those without the DNS.
    line: { file: /\.yml$/, text: 'register_service: true' },
    sound: {
      'leader-kill': undecided(20, 34.5),
      'leader-stop': undecided(0, 6),
      'leader-network-loss': undecided(20, 34.5),
      'patroni-kill': undecided(0, 0),
      'etcd-quorum-loss': undecided(0, 0),
    },
    mistake: {
      file: /db[23]\.yml/,
      from: '\nrestapi:',
      to: '\ntags:\n  failover_priority: 0\n\nrestapi:',
      line: { file: /db[23]\.yml/, text: 'failover_priority: 0' },
      outage: 'endless',
    },
  },
  'pgbouncer-behind-haproxy': {
    limit: '--rto 30s',
    router: 'haproxy-pgbouncer',
    line: ttl(20),
    sound: {
      'leader-kill': pass(17, 28.5),
      'leader-stop': pass(2, 12),
      'leader-network-loss': pass(17, 28.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
    },
    // Every PgBouncer leads to the first node.
    mistake: { file: /db[23]\/pgbouncer\.ini/, from: 'host=127.0.0.1', to: 'host=192.0.2.11', outage: 'cut-short' },
  },
  'pgbouncer-before-haproxy': {
    limit: '--rto 35s',
    router: 'pgbouncer-haproxy',
    line: ttl(20),
    // PgBouncer adds at most server_connect_timeout + server_login_retry.
    sound: {
      'leader-kill': pass(17, 32.5),
      'leader-stop': pass(2, 14),
      'leader-network-loss': pass(17, 32.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
    },
    // The last failed login may come just before HAProxy admits the new leader.
    mistake: {
      file: /pgbouncer\.ini/,
      from: 'server_login_retry = 1',
      to: 'server_login_retry = 40',
      outage: [40, 71.5],
    },
  },
  // No entry of PgBouncer leads to HAProxy's port for reads, so readers connect to HAProxy.
  'pgbouncer-for-writes': {
    limit: '--rto 45s',
    router: 'pgbouncer-haproxy',
    line: ttl(20),
    // PgBouncer adds at most HAProxy's four attempts of 3 s each, and server_login_retry.
    sound: { 'leader-kill': pass(18, 39.5) },
  },
  // No service of the project mounts haproxy.cfg.
  'haproxy-beside-compose': {
    limit: '--rto 45s',
    router: 'haproxy',
    line: ttl(30),
    sound: { 'leader-kill': pass(23, 40.5) },
    mistake: {
      file: /haproxy\.cfg/,
      from: 'inter 3s fall 3 rise 2',
      to: 'inter 10s fall 3 rise 3',
      outage: [40, 64.5],
    },
  },
  'two-synchronous': {
    limit: '--rto 45s',
    router: 'haproxy',
    line: ttl(30),
    sound: {
      'leader-kill': pass(23, 40.5),
      'leader-stop': pass(3, 18),
      'leader-network-loss': pass(23, 40.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_FAILSAFE,
      // Its files do not tell what restarts HAProxy, so that is a question.
      'haproxy-kill': { verdict: 'inconclusive', outage: 'endless', line: { file: /haproxy\.cfg/, text: 'bind' } },
    },
    mistake: { file: /db2\.yml/, from: 'nofailover: false', to: 'nofailover: true', outage: 'endless' },
    planted: {
      // For loop_wait after its promotion, the new leader's commits wait for the old one.
      'quorum-pair': {
        scenario: 'leader-stop',
        limit: '--rto 10s',
        file: /db[12]\.yml/,
        from: 'synchronous_mode: true',
        to: 'synchronous_mode: quorum',
        line: { file: /db[12]\.yml/, text: 'loop_wait: 10' },
        outage: [10, 18],
      },
    },
    tight: { 'replica-network-loss': { limit: '--rto 35s', outage: [20, 42], line: ttl(30) } },
  },
  'three-strict': {
    limit: '--rto 40s --rpo 0',
    router: 'haproxy',
    line: ttl(20),
    // Commits also wait for the other standby, which may need pg_rewind first. That takes up to 10 s.
    sound: {
      'leader-kill': pass(20, 34.5),
      'leader-stop': pass(2, 16),
      'leader-network-loss': pass(20, 34.5),
      'patroni-kill': NO_OUTAGE,
      'etcd-quorum-loss': NO_OUTAGE,
    },
    // Only the first node accepts the replication user, so no standby can confirm the commits of its successor.
    mistake: {
      file: /db[23]\.yml/,
      from: 'host replication replicator',
      to: 'host replication postgres',
      line: { file: /db[23]\.yml/, text: 'pg_hba:' },
      outage: 'cut-short',
    },
  },
  // Both need Patroni 5, whose strict mode takes up to loop_wait to name a new leader's standby. etcd's leader dies too.
  'three-sites': {
    limit: '--rto 45s --rpo 0',
    router: 'haproxy',
    line: ttl(20),
    sound: {
      'leader-kill': pass(18, 41),
      'leader-site-loss': pass(18, 41),
      'other-site-loss': pass(18, 28),
    },
  },
  'two-sites': {
    limit: '--rto 45s --rpo 0',
    router: 'haproxy',
    line: { file: /\.yml$/, text: 'synchronous_cross_site: remote_only' },
    // The site that is left has two nodes, but remote_only lets neither be the other's synchronous standby.
    sound: {
      'leader-kill': pass(18, 37),
      'leader-site-loss': { verdict: 'fail', outage: 'endless', afterFix: 'pass' },
      'other-site-loss': { verdict: 'fail', outage: 'endless', afterFix: 'pass' },
    },
  },
};

export const CELLS = listCells(TABLE);
