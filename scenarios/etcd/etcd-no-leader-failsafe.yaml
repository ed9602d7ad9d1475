# yaml-language-server: $schema=../schema.json
name: etcd-no-leader-failsafe
title: Every member of etcd answers that it has no leader, failsafe mode on
act: >
  Repair the network between the members of etcd. Until then stop and restart no member of Patroni.
description: >
  The members of etcd lose each other, and Patroni reaches all of them. They answer with errors ("etcdserver: no leader")
  where a dead member refuses connections. Failsafe mode has to take both for an outage.
reference: patroni#3572, zalando/postgres-operator#3055
tags: [dcs, network, failsafe, published]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: partition
    target: etcd-majority
    from: all-etcd
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
