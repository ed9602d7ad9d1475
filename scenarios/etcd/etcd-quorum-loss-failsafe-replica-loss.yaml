# yaml-language-server: $schema=../schema.json
name: etcd-quorum-loss-failsafe-replica-loss
title: etcd loses its quorum, then a replica dies, failsafe mode on
act: >
  Restore etcd's quorum: only then can a node become the primary again. Do not stop or restart any Patroni, because
  failsafe mode works only while all of them answer.
description: >
  With failsafe_mode the leader stays primary only while every member answers: when a replica dies as well, it has
  to demote itself.
reference: Patroni's features/dcs_failsafe_mode.feature
tags: [dcs, failsafe]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: kill
    target: dcs-majority
    hold: 10s
  - fault: kill
    target: any-replica
    hold: 25s
  - heal: all
expect:
  leader: any
  writeOutage: '> 10s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
