# yaml-language-server: $schema=../schema.json
name: etcd-quorum-freeze-failsafe
title: A majority of etcd is frozen, failsafe mode on
act: >
  Bring a majority of etcd's members back. Until then, do not stop or restart any Patroni: the leader stays primary only
  while it reaches every other Patroni.
description: >
  As etcd-quorum-loss-failsafe, but the members hang instead of refusing connections.
reference: patroni#3403, patroni#3572
tags: [dcs, failsafe, published]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: pause
    target: dcs-majority
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
