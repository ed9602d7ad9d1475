# yaml-language-server: $schema=../schema.json
name: logical-switchover-failover-slot
title: A switchover, and PostgreSQL has copied the subscriber's slot
act: >
  Nothing: it is planned. After the switchover, check that `received_lsn` advances in the subscriber's
  `pg_stat_subscription`.
description: >
  As logical-switchover, but PostgreSQL 17 copies the slot to the replicas (sync_replication_slots), not Patroni.
reference: PostgreSQL 17 logical replication failover
tags: [operations, failover, logical]
stack:
  topology: logical
  profile: fast
  settings: { subscriberSlot: failover }
  # Patroni would drop a slot that it does not know as soon as the subscriber is away.
  patroni:
    slots: null
    ignore_slots: [{ name: analytics, type: logical, database: app, plugin: pgoutput }]
  postgresql: { sync_replication_slots: 'on', hot_standby_feedback: 'on' }
steps:
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: 8s
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
