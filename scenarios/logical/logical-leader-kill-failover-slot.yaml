# yaml-language-server: $schema=../schema.json
name: logical-leader-kill-failover-slot
title: The leader dies, and PostgreSQL has copied the subscriber's slot
act: >
  Nothing while it fails over. After the failover, check that `received_lsn` advances in the subscriber's
  `pg_stat_subscription`, and compare its newest rows with the new leader's.
description: >
  As logical-leader-kill, but PostgreSQL 17 copies the slot to the replicas, not Patroni: the subscription has
  `failover`, and the replicas have `sync_replication_slots` and `hot_standby_feedback` on. Patroni 4.0 writes the dbname
  that this needs into primary_conninfo, and has to be told with `ignore_slots` to leave the slot alone.
reference: PostgreSQL 17 logical replication failover
tags: [leader, failover, logical]
stack:
  topology: logical
  profile: fast
  settings: { subscriberSlot: failover, haproxyTimeoutConnect: 500ms, haproxyRetries: 0 }
  # Patroni would drop a slot that it does not know as soon as the subscriber is away.
  patroni:
    slots: null
    ignore_slots: [{ name: analytics, type: logical, database: app, plugin: pgoutput }]
  postgresql: { sync_replication_slots: 'on', hot_standby_feedback: 'on' }
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
after: 8s
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 60s }
