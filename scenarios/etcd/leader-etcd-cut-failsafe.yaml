# yaml-language-server: $schema=../schema.json
name: leader-etcd-cut-failsafe
title: The leader loses etcd, failsafe mode on
act: >
  Repair the network between the leader and etcd. Until then, do not stop or restart any Patroni: the leader stays
  primary only while it reaches every other Patroni.
description: >
  As leader-etcd-cut with failsafe_mode: all members still answer each other, so the leader stays primary and no
  replica races for the key. Observed for 40 s, twice the ttl.
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [leader, network, dcs, failsafe]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: partition
    target: leader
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
