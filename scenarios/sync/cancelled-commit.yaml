# yaml-language-server: $schema=../schema.json
name: cancelled-commit
title: A commit is lost after its wait for the standby was cancelled
act: >
  Look for `canceling wait for synchronous replication` in the old leader's log. Each commit with that warning may have
  been lost, although its client was told that it succeeded.
description: >
  The leader is cut off from its replicas, so an INSERT waits for the synchronous standby. pg_cancel_backend ends the
  wait: the INSERT returns as a success with a warning, and its row is visible. After the failover the row is gone, in
  strict mode too.
reference: Patroni's docs/replication_modes.rst
hazard: >
  A cancelled wait for the synchronous standby returns as a success, and a failover can lose that commit. Clients have
  to treat the warning as an unknown outcome.
tags: [sync, failover, hazard]
stack: { topology: haproxy, profile: fast, replication: strict, fresh: true }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - sql: CREATE TABLE seen (id int)
  - { fault: partition, target: leader, from: all-replicas, hold: 500ms }
  - { sql: INSERT INTO seen VALUES (1), background: true }
  - sql: >
      SELECT pg_cancel_backend(pid) FROM pg_stat_activity
      WHERE wait_event = 'SyncRep' AND query LIKE 'INSERT INTO seen%'
    expect: { output: t }
  - { sql: SELECT count(*) FROM seen, expect: { output: '1' } }
  - { fault: kill, target: leader, hold: until-failover }
  - { sql: SELECT count(*) FROM seen, expect: { output: '0' } }
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
