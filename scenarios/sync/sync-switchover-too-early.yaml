# yaml-language-server: $schema=../schema.json
name: sync-switchover-too-early
title: A switchover is requested just after the synchronous standby died
act: >
  Wait until `patronictl list` shows a synchronous standby again, then retry the switchover. Patroni refused the first
  request without stopping the leader.
description: >
  etcd still names the dead standby as the only node that may be promoted. Patroni has to refuse the switchover
  outright, without stopping the leader first. Writes wait until Patroni picks another synchronous standby.
reference: zalando/postgres-operator#2278
tags: [operations, replica, sync, published]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  - fault: kill
    target: sync-standby
    silent: false
  - fault: operation
    target: leader
    operation: switchover
    answer: refused
    hold: 20s
  - heal: all
expect:
  leader: stays
  # Its connection is closed, so Patroni does not wait for ttl, 20 s.
  writeOutage: '< 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
