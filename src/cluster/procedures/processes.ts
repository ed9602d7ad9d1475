import type { Procedure } from './procedure.js';

/** Procedures that stop, start or redirect a running program. */
export const PROCESS_PROCEDURES = {
  switchover: {
    action: 'switch over to that replica (`patronictl switchover --candidate`)',
    first: 'check that a replica streams with little lag',
    costs: 'A switchover ends all sessions on the leader, and stops writes for seconds.',
    tried: [
      { scenario: 'switchover', has: 'operation: switchover' },
      { trial: 'asynchronous', has: 'fault: packet-loss' },
    ],
  },
  'force-failover': {
    action: 'promote a replica with `patronictl failover --candidate`',
    first: 'make sure that the old leader is down and cannot be brought back',
    costs: 'A forced failover loses every write that this replica lacks, even in synchronous mode.',
    tried: [
      { trial: 'force-failover-lagging', has: 'patronictl failover --candidate' },
      { trial: 'synchronous', has: 'patronictl failover --candidate' },
    ],
  },
  'stop-old-primary': {
    action: "stop the old leader's PostgreSQL with `pg_ctl stop -m immediate`",
    first: 'check in `patronictl list` that another node is the leader',
    costs: 'When the node rejoins, pg_rewind discards the writes that only it has.',
    tried: [{ trial: 'stop-old-primary', has: 'pg_ctl stop -m immediate' }],
  },
  'power-off-leader': {
    action: 'power off the host of the failing leader',
    first: 'check that a replica may be promoted or already has been',
    costs: 'The failover waits up to `ttl`, and loses the writes that no replica has received.',
    tried: [
      { scenario: 'disk-stall-fenced', has: 'fault: power-loss' },
      { trial: 'power-off-hung-leader', has: 'fault: kill' },
      { trial: 'asynchronous', has: 'cores: 0.03' },
    ],
  },
  'power-off-standby': {
    action: 'power the hanging standby off and on again',
    needs: 'Do that only while the leader is healthy.',
    costs: 'The cluster is one replica short meanwhile.',
    tried: [{ trial: 'synchronous', has: 'process: walreceiver' }],
  },
  'resume-process': {
    action: 'resume the stopped process with `kill -CONT`',
    needs: '`kill -CONT` helps only if `ps` shows the process in the state T.',
    costs: 'The process first works off everything that has queued up for it.',
    tried: [
      { scenario: 'postmaster-freeze', has: 'signal: stop' },
      { scenario: 'watchdog-slow-switchover', has: 'signal: stop' },
      { scenario: 'reference-pgbouncer-freeze', has: 'signal: stop' },
    ],
  },
  'restart-patroni': {
    action: 'restart Patroni on every node',
    needs: 'Restart Patroni only while no node is the leader.',
    costs: 'Stopping Patroni also stops its PostgreSQL, so reads fail on that node.',
    tried: [{ scenario: 'etcd-wiped-lower-term', has: 'process: patroni' }],
  },
  'start-paused-leader': {
    action: 'start PostgreSQL on the old leader with `pg_ctl start`',
    needs: 'Before `pg_ctl start`, check that the cluster is still paused, and that no other node is a primary.',
    costs: 'Writes stay down until crash recovery has ended.',
    tried: [{ trial: 'asynchronous', has: 'pg_ctl start' }],
  },
  'end-pause': {
    action: 'end pause mode with `patronictl resume`',
    needs: 'The maintenance must be over, and the only primary must be the leader in `patronictl list`.',
    costs:
      'Patroni then starts every PostgreSQL that is stopped, and demotes a primary without the leader key. If the leader is down, a replica can take over, and the writes that it lacks are lost.',
    tried: [{ scenario: 'pause-mode-leader-kill', has: 'operation: maintenance' }],
  },
  'disconnect-consumer': {
    action: 'end the WAL sender of a logical subscriber that hangs, with `pg_terminate_backend`',
    needs: 'Take its pid from `pg_stat_replication`, and never end the WAL sender of a standby.',
    costs: "The subscriber's slot keeps WAL until the subscriber is back.",
    tried: [{ trial: 'resubscribe', has: 'pg_terminate_backend' }],
  },
  'pause-pgbouncer': {
    action: 'send `PAUSE` to PgBouncer before the work, and `RESUME` once the leader serves again',
    needs:
      '`PAUSE` needs `pool_mode = transaction` and short transactions: in session mode it waits for every client to leave.',
    costs: 'Clients wait meanwhile, and fail after their own timeout or `query_wait_timeout`.',
    tried: [{ scenario: 'pgbouncer-pause-switchover', has: 'fault: pgbouncer-pause' }],
  },
  'restart-pgbouncer': {
    action: 'restart PgBouncer on both the old and the new leader',
    needs: 'Wait until the role change is over. `RECONNECT` is not enough, because it leaves clients connected.',
    costs: 'The restart ends all sessions through these PgBouncers.',
    tried: [{ scenario: 'pgbouncer-switchover', has: 'process: pgbouncer' }],
  },
} satisfies Record<string, Procedure>;
