# yaml-language-server: $schema=../schema.json
name: switchover-frozen-replica
title: One frozen replica turns a switchover into an outage of a minute
description: >
  PostgreSQL ends only when its replicas have confirmed all WAL, or after wal_sender_timeout (60 s). Patroni used to
  keep the leader key until then. It can release it as soon as the shutdown checkpoint is written and a healthy
  replica has it.
reference: patroni#2067 (2.1.2)
tags: [track-record]
bug: switchover-frozen-replica
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: pause, target: any-replica, id: ice, hold: 1s }
  - { fault: operation, target: leader, operation: switchover, hold: until-failover }
  - wait: 5s
  - heal: all
expect:
  leader: changes
  writeOutage: '< 15s'
  lostWrites: 0
  timeline: '+1'
