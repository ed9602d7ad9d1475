# yaml-language-server: $schema=../schema.json
name: logical-unprotected-slot
title: A switchover loses the slot of a logical subscriber
act: >
  The subscriber logs that its slot does not exist. To repair it, {do:resubscribe}.
description: >
  As logical-switchover, but the subscription created its own slot, and Patroni does not know it. The new leader has
  no such slot. The subscriber asks for it every 5 s in vain, and misses every row that the new leader takes. A new
  slot would begin at the current LSN: the rows before it would still be missed.
reference: Patroni's features/permanent_slots.feature
tags: [operations, failover, logical, hazard]
hazard: >
  A slot that CREATE SUBSCRIPTION made exists on one node. After any failover or switchover the subscriber stands still,
  with nothing but log lines to show it, and Patroni drops the slot on the old leader. A permanent slot of Patroni
  (`slots`), or a failover slot of PostgreSQL 17 (`failover`, sync_replication_slots, `ignore_slots`), closes it.
stack:
  topology: logical
  profile: fast
  fresh: true
  settings: { subscriberSlot: unprotected }
  patroni: { slots: null }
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
  subscriber: { missed: '> 0' }
  rejoin: { means: restart, within: 60s }
