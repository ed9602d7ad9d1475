# yaml-language-server: $schema=../schema.json
name: logical-switchover
title: A planned switchover with a logical subscriber
act: >
  Nothing: it is planned. After the switchover, check that `received_lsn` advances in the subscriber's
  `pg_stat_subscription`.
description: >
  As switchover, with a logical subscriber that follows the leader through HAProxy, and a permanent slot. The
  subscriber has to follow the new leader without a missed or duplicated row.
reference: Patroni's features/permanent_slots.feature
tags: [operations, failover, logical]
stack: { topology: logical, profile: fast }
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
