# yaml-language-server: $schema=../schema.json
name: etcd-quorum-loss-failsafe-slow-replicas
title: etcd loses its quorum, failsafe mode on, but the replicas answer late
act: >
  Bring a majority of etcd's members back. Leave PostgreSQL alone: it is read-only until etcd has a quorum, and then
  Patroni promotes a node by itself.
description: >
  As etcd-quorum-loss-failsafe, with replicas that need 2.2 s for an answer. All members are alive, but Patroni waits for
  2 s only, and the leader demotes itself.
reference: patroni#3550
hazard: >
  failsafe_mode does not help when a member takes longer than 2 s to answer. That time is fixed in Patroni.
tags: [dcs, failsafe, published, hazard]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: latency
    target: all-replicas
    delay: 1100ms
    hold: 3s
  - fault: kill
    target: dcs-majority
    hold: 30s
  - heal: all
expect:
  leader: any
  writeOutage: '> 10s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
