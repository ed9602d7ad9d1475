# yaml-language-server: $schema=../schema.json
name: etcd-no-leader-failsafe
title: Every etcd member answers that it has no leader, failsafe mode on
act: >
  Repair the network between the members of etcd. Until then, do not stop or restart any Patroni: the PostgreSQL leader
  stays primary only while it reaches every other Patroni.
description: >
  The etcd members are cut off from each other, but Patroni reaches all of them. They answer with errors
  ("etcdserver: no leader") where a dead member refuses connections. Failsafe mode has to treat both as a DCS
  outage.
reference: patroni#3572, zalando/postgres-operator#3055
tags: [dcs, network, failsafe, published]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: partition
    target: dcs-majority
    from: all-dcs
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
