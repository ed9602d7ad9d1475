# yaml-language-server: $schema=../schema.json
name: consumer-blocks-switchover
title: A frozen subscriber holds up a switchover
act: >
  Before a switchover, check in `pg_stat_replication` that every logical replication client keeps up with the leader.
  If one does not, {do:disconnect-consumer}.
description: >
  The subscriber freezes, and the leader is switched over. PostgreSQL writes its shutdown checkpoint only when the
  subscriber's WAL sender has ended, and Patroni keeps the leader key until then. Writes are down for wal_sender_timeout,
  which is 20 s here and 60 s by default.
reference: docs/reference/findings.md#held-shutdown
tags: [operations, failover, logical]
stack: { topology: logical, profile: fast, postgresql: { wal_sender_timeout: 20s } }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: pause, target: subscriber }
  - { fault: operation, operation: switchover, target: leader, hold: until-failover }
  - heal: all
  - wait: 8s
expect:
  leader: changes
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
