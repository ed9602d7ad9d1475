# yaml-language-server: $schema=../schema.json
name: sync-priority-ignored
title: failover_priority is ignored between two synchronous standbys
act: >
  Upgrade Patroni to 4.0.8, 4.1.1 or later, which have the fix for this bug (patroni#3498). If you prefer another
  node as the leader, {do:switchover}.
description: >
  Both standbys have all WAL when the leader stops. The preferred one cannot reach the DCS for a moment, so it loses
  any plain race. The other should wait for it, and does so with `--replication async`. Here it takes the key.
reference: patroni#3496
hazard: >
  Before Patroni 4.0.8 and 4.1.1, with synchronous_node_count above 1, the quickest synchronous standby wins, whatever
  its failover_priority.
hazardFixedIn: [4.0.8, 4.1.1]
tags: [incident, hazard, leader, failover]
stack:
  replication: two-standbys
  firstLeader: patroni1
  tags:
    patroni1: { failover_priority: 200 }
    patroni2: { failover_priority: 150 }
    patroni3: { failover_priority: 10 }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { id: late, fault: partition, target: patroni2, from: all-dcs }
  - { fault: stop, target: leader, hold: 4s }
  - heal: late
  - wait: until-failover
expect:
  leader: changes
  winner: patroni3
  writeOutage: any
