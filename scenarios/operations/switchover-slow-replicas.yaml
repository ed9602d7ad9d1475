# yaml-language-server: $schema=../schema.json
name: switchover-slow-replicas
title: A switchover is reported as failed, and happens later
act: >
  Do not repeat the switchover request: wait, and watch `patronictl list` for the new leader. Next time, switch over
  only when the replication lag is small.
description: >
  The replicas are behind and have a slow link, so the switchover takes long. Patroni's REST API answers after 20 s
  that the status is unknown, and goes on.
reference: patroni#743, patroni#3106
tags: [operations, failover, published]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: bandwidth
    target: all-replicas
    rate: 20kB/s
    hold: 25s
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '> 20s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
