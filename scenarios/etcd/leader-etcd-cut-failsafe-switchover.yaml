# yaml-language-server: $schema=../schema.json
name: leader-etcd-cut-failsafe-switchover
title: A switchover after the leader was long cut off from etcd, in failsafe mode
act: >
  Before you switch over, check that `patronictl list` shows the leader again. Patroni refuses the switchover while
  the leader is missing there.
description: >
  The leader is cut off from etcd for 90 s, several times the ttl, and goes on in failsafe mode. Its keys are gone then.
  After the cut they have to come back, which a switchover needs.
reference: patroni#3552
tags: [leader, network, dcs, failsafe, published]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: partition
    target: leader
    from: all-dcs
    hold: 90s
  - heal: all
  - wait: until-recovered
  # Earlier, no replica would take over (switchover-after-failsafe).
  - wait: 25s
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
expect:
  leader: changes
  writeOutage: '< 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
