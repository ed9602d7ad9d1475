import type { Remedy } from './remedy.js';

/** Each repeats the fix of a rule or the remedy of a hazard. The caller leaves out those that are already in force. */
export const REMEDIES = {
  // The DCS
  restoreQuorum: {
    text: 'Patroni promotes no node without its DCS, not even in failsafe mode. Bring members of the DCS back first, and place them so that no single failure takes a majority.',
    rule: 'dcs-on-one-host',
  },
  moreMembers: { text: 'Run the DCS with three members, so that it outlasts the loss of one.', rule: 'small-dcs' },
  repairDcs: { isAsDesigned: true, text: "Mend what the DCS's error names.", scenario: 'etcd-quota' },
  failsafe: {
    text: 'With `failsafe_mode`, a leader that reaches all members goes on without the DCS.',
    rule: 'no-failsafe',
  },
  failsafeNeedsAll: {
    text: '`failsafe_mode` is on, but keeps a leader only while every other member answers its call to the REST API.',
    hazard: 'inactive-failsafe',
  },
  longerRetry: {
    text: 'A `retry_timeout` of 9 s or more outlasts an election in the DCS, or a few lost packets.',
    rule: 'short-retry-timeout',
  },

  // The leader key
  shorterTtl: {
    isAsDesigned: true,
    text: 'A shorter `ttl` shortens the wait, down to 20 s, and must stay at least `loop_wait` + 2 × `retry_timeout`.',
    rule: 'slow-failover',
  },
  shortestTtl: {
    isAsDesigned: true,
    text: 'Patroni accepts no `ttl` below 20 s. Only a switchover or a clean stop of Patroni is quicker, since it gives the key up.',
    rule: 'slow-failover',
  },
  resume: {
    text: 'In maintenance mode Patroni neither restarts, promotes nor demotes a node. `patronictl resume` ends it.',
    rule: 'pause',
  },
  candidate: {
    text: 'Keep a second node running that may become the leader: without the tag `nofailover`, and with a `failover_priority` above 0.',
    rule: 'no-successor',
  },
  lag: {
    isAsDesigned: true,
    text: 'Patroni promotes no replica that would lose more than `maximum_lag_on_failover`. Bring the old leader back, or accept the loss with `patronictl failover`.',
    scenario: 'async-lag-limit',
  },
  notSynchronous: {
    isAsDesigned: true,
    text: 'Patroni promotes only a synchronous standby. Bring that or the old leader back, or accept a loss with `patronictl failover`. A higher `synchronous_node_count` covers two failures.',
    scenario: 'sync-leader-and-standby-kill',
  },
  watchdogDevice: {
    text: 'With `watchdog.mode: required`, a node leads only if Patroni can open the device. Provide it, or use the mode `automatic`.',
    rule: 'broken-watchdog',
  },
  manualFailover: {
    isAsDesigned: true,
    text: 'Patroni promotes no node that its checks rule out. Mend what they name, or choose a node with `patronictl failover`, which can lose writes.',
    scenario: 'failover-api',
  },
  election: {
    isAsDesigned: true,
    text: 'Before an election the replicas compare their WAL positions, and wait 2 s for a member that does not answer.',
    hazard: 'election-delay',
  },
  handover: {
    isAsDesigned: true,
    text: 'Patroni shuts the old leader down before it promotes another. Let clients retry, or hold their sessions with PAUSE in a pooler.',
    scenario: 'pgbouncer-pause-switchover',
  },
  failoverNeedsKey: {
    text: 'Patroni replaces a leader only when its key expires or it gives the key up. To test a failover, stop Patroni or its host, or switch over.',
    scenario: 'leader-stop',
  },

  // PostgreSQL
  startTimeout: {
    isAsDesigned: true,
    text: 'Patroni starts a stopped PostgreSQL again for up to `primary_start_timeout`, and keeps the key meanwhile. With 0 it fails over at once, which can lose writes unless replication is synchronous.',
    rule: 'slow-crash-recovery',
  },
  cannotStart: {
    text: 'PostgreSQL cannot start until the cause of its error is gone. If that is a setting, take it back with `patronictl edit-config` before another node restarts with it.',
    scenario: 'postmaster-cannot-restart',
  },
  heldShutdown: {
    text: 'Patroni keeps the key until the shutdown is over. Before planned work, run a `CHECKPOINT`, and disconnect any consumer that lags in `pg_stat_replication`.',
    hazard: 'held-shutdown',
  },
  sickLeader: {
    text: 'A leader that can renew its key is not replaced, however badly it serves. Alert on a test write through the route, and then mend the leader or switch over.',
    scenario: 'postmaster-freeze',
  },
  slowPromotion: {
    text: 'A node leaves recovery only when it has replayed its WAL and its `restore_command` has returned. Alert on the replay lag, and give that command a timeout.',
    rule: 'replay-backlog',
  },
  strictStandby: {
    text: 'With `synchronous_mode_strict`, no commit returns without a standby. Bring one back, and run at least three nodes.',
    hazard: 'strict-mode',
  },
  sickStandby: {
    text: 'Commits wait for a synchronous standby until Patroni names another, which `wal_sender_timeout` and `ttl` bound. With `synchronous_mode: quorum` and two standbys, they wait for neither alone.',
    scenario: 'sync-standby-freeze',
  },
  connections: {
    text: "Keep the applications' pools below `max_connections`. Patroni does not fail over for that.",
    scenario: 'connections-used-up',
  },

  // The proxy and the connection
  secondProxy: {
    text: 'Let a supervisor restart the proxy, and run a second one behind a virtual IP or a list of hosts.',
    rule: 'single-proxy',
  },
  restCheck: {
    text: 'The proxy asks Patroni, not PostgreSQL, so it drops a working leader whose REST API it cannot reach. Keep that port open to the proxy, and let a supervisor restart Patroni at once.',
    scenario: 'patroni-kill',
  },
  quickerChecks: {
    text: "Shorten the proxy's checks: it takes a server in after `rise` checks, and drops one after `fall`, each `inter` or `fastinter` apart.",
    rule: 'slow-failover',
  },
  leaderCheck: {
    text: 'Let the port for writes check `/primary`, which only the leader passes.',
    rule: 'writes-to-replicas',
  },
  shutdownSessions: {
    text: "Set `on-marked-down shutdown-sessions` on the proxy's servers, so that no session stays with a node that has left.",
    rule: 'no-shutdown-sessions',
  },
  clientTimeouts: {
    text: 'Give the client a connect timeout and `tcp_user_timeout`, and let it reconnect after an error.',
    hazard: 'hanging-sessions',
  },
  openPath: {
    text: "Neither Patroni nor the proxy's check tries the path of a client, so no failover follows. Check the firewall, any pooler, pg_hba and the postmaster itself, and alert on a test write through the route.",
    scenario: 'pgbouncer-kill',
  },

  // Harm other than an outage
  fence: {
    text: 'Only Patroni demotes PostgreSQL. Synchronous mode keeps an old leader from acknowledging writes, and so does a watchdog if every node has the device.',
    rule: 'no-watchdog',
  },
  synchronousMode: {
    text: 'With asynchronous replication, a failover loses the writes that no replica has yet. `synchronous_mode` prevents that, and makes each commit wait for a standby.',
    rule: 'asynchronous',
  },
  synchronousCommit: {
    text: 'Set `synchronous_commit` to `on`: otherwise commits do not wait for the synchronous standby.',
    rule: 'asynchronous',
  },
  strictMode: {
    text: 'A leader without a standby commits alone. `synchronous_mode_strict` prevents that, and stops writes instead.',
    rule: 'not-strict',
  },
  noForcedFailover: {
    text: 'A manual failover may promote a node that is not synchronous. Use a switchover while the leader runs.',
    scenario: 'failover-api',
  },
  lagLimit: { text: 'Add a limit to the check for reads, such as `/replica?lag=16MB`.', rule: 'no-lag-limit' },
  readFallback: {
    text: 'Let the port for reads check `/read-only`, so that the leader takes reads while no replica can.',
    rule: 'single-read-replica',
  },

  // A node that stays out
  reinit: { text: '`patronictl reinit` brings the node back with a new copy of all data, and deletes its own.' },
  rewind: { text: '`use_pg_rewind` lets a diverged node come back by itself.', rule: 'no-rewind' },
  rewindHints: { text: 'pg_rewind needs `wal_log_hints` or data checksums.', rule: 'no-rewind' },
  cloneAfterRewind: {
    text: 'With `remove_data_directory_on_rewind_failure`, Patroni does that by itself after a failed rewind.',
    hazard: 'failed-rewind',
  },
  keepWal: {
    text: 'A higher `wal_keep_size`, `use_slots` or a `restore_command` keeps the WAL that is missing.',
    hazard: 'removed-wal',
  },
  mendError: {
    text: 'Patroni repeats the same attempt, so waiting does not help: remove the cause of the quoted error.',
  },
  tablespace: {
    text: "pg_basebackup needs an empty directory for each tablespace, outside the data directory. Move the tablespace on the leader, or empty the node's copy of it.",
  },
} as const satisfies Record<string, Remedy>;
