import { describe, expect, it } from 'vitest';
import { tagOf } from './log-tags.js';

/** Log lines of Patroni 4.0.7 and PostgreSQL 17. */
describe('what a log line means', () => {
  it.each([
    ['INFO: promoted self to leader by acquiring session lock', 'promoting'],
    ['2026-11-21 01:41:30.829 UTC [59] LOG:  selected new timeline ID: 2', 'promoted'],
    ['2026-11-21 01:41:30.937 UTC [55] LOG:  database system is ready to accept connections', 'accepting'],
    ['2026-11-21 01:42:09,364 INFO: running pg_rewind from patroni1', 'rewind-start'],
    ['2026-11-21 01:42:11,559 INFO: pg_rewind exit code=0', 'rewind-done'],
    ['INFO: pg_rewind exit code=1', 'rewind-failed'],
    ['INFO: replica has been created using basebackup', 'basebackup-done'],
    ['LOG:  started streaming WAL from primary at 0/4000000 on timeline 2', 'streaming'],
    ['INFO: servers diverged at WAL location 0/4044FF8 on timeline 1', 'diverged'],
    ['{"levelname": "INFO", "message": "initialized a new cluster"}', 'initialized'],
    ["WARNING: ttl=10 can't be smaller than 20, adjusting...", 'config-adjusted'],
    ['LOG:  new timeline 2 forked off current database system timeline 1 before current recovery', 'timeline-forked'],
    [
      'FATAL:  could not receive data from WAL stream: ERROR:  requested WAL segment 05 has already been removed',
      'wal-removed',
    ],
    ['FATAL:  could not start WAL streaming: ERROR:  can no longer access replication slot "patroni2"', 'wal-removed'],
    ['ERROR:  can no longer access replication slot "patroni2"', null],
    ['INFO: pg_rewind exit code=-15', 'rewind-failed'],
    ['INFO: Member patroni2 exceeds maximum replication lag', 'holdup'],
    ['PANIC:  could not locate a valid checkpoint record at 0/4036D08', 'data-damaged'],
    ['ERROR:  requested WAL segment 05 has already been removed', null],
    [
      'FATAL:  could not receive data from WAL stream: ERROR:  requested starting point 0/7000000 is ahead of the WAL flush position of this server 0/6004378',
      'wal-ahead',
    ],
    [
      "LOG:  walreceiver requested start point 0/07000000 on timeline 1 is ahead of the upstream server's flush position 0/06004378, waiting",
      'wal-ahead',
    ],
    // Patroni 5.0.0
    ['INFO: Local failover in the current site east is possible, while my site is west', 'holdup'],
    ['INFO: My (patroni2) wal position moved since last heart beat loop, 8 seconds until leader race', 'holdup'],
    ['INFO: pg_rewind is not possible: use_pg_rewind is not enabled in Patroni configuration', null],
    [
      'FATAL:  could not connect to the primary server: connection to server at "db1" (10.0.0.1), port 5432 failed: FATAL:  password authentication failed for user "repl"',
      'login-refused',
    ],
    ['FATAL:  password authentication failed for user "app"', null],
    ['ERROR:  could not start WAL streaming: ERROR:  replication slot "analytics" does not exist', 'slot-missing'],
    ['INFO: data dir for the cluster is not empty, but system ID is invalid; consider doing', 'data-unusable'],
  ])('%s', (line, tag) => {
    expect(tagOf(line)).toBe(tag);
  });

  it('most mean nothing', () => {
    expect(tagOf('INFO: no action. I am (patroni1), a secondary, and following a leader (patroni3)')).toBeNull();
  });
});
