# yaml-language-server: $schema=../schema.json
name: logical-subscriber-guarded
title: The leader dies, and its subscriber waited for the replicas
act: >
  Nothing for the rows. The subscriber stalls while any replica is down, so bring the old leader back soon.
description: >
  As logical-subscriber-ahead, with synchronized_standby_slots of PostgreSQL 17: a failover slot sends a row only once
  every replica has it. The subscriber gets nothing while the replicas are cut off, and has no row that the cluster
  loses. The price is availability: it also gets nothing from the new leader until the old one streams again.
reference: docs/reference/findings.md#subscriber-ahead
tags: [leader, network, failover, logical]
stack:
  topology: logical
  profile: fast
  settings: { subscriberSlot: guarded, haproxyTimeoutConnect: 500ms, haproxyRetries: 0 }
  patroni:
    slots: null
    ignore_slots: [{ name: analytics, type: logical, database: app, plugin: pgoutput }]
  postgresql: { sync_replication_slots: 'on', hot_standby_feedback: 'on' }
steps:
  - fault: partition
    target: all-replicas
    from: leader
    hold: 4s
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
after: 8s
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 60s }
