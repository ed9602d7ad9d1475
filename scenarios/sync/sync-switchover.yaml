# yaml-language-server: $schema=../schema.json
name: sync-switchover
title: A planned switchover with synchronous replication
act: >
  Nothing: it is planned.
description: >
  As switchover, with synchronous_mode. Only the synchronous standby may be promoted.
reference: patroni#2074
tags: [operations, failover, sync, published]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
