# yaml-language-server: $schema=../schema.json
name: loaded-leader-kill
title: The leader dies with data and under load
act: >
  Nothing while it fails over. Give the old leader time to finish crash recovery and pg_rewind.
description: >
  As leader-kill, with data and under load. The replicas replay their backlog while the key expires, so the outage
  hardly grows. The rejoin does: crash recovery, then pg_rewind, then the same WAL once more.
reference: Patroni's docs/replication_modes.rst
tags: [data, leader, failover]
stack:
  data: 250MB
  background: { rate: 100 }
  walToReplay: 500MB
load: { writesPerSecond: 20, readsPerSecond: 10 }
steady: 5s
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 60s }
