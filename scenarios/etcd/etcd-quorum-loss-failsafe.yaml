# yaml-language-server: $schema=../schema.json
name: etcd-quorum-loss-failsafe
title: etcd loses its quorum, failsafe mode on
act: >
  Restore etcd's quorum soon. Until then, do not stop or restart any Patroni: the leader stays primary only while it
  reaches every other Patroni.
description: >
  As etcd-quorum-loss with failsafe_mode: the leader hears from all members and goes on. Observed for 30 s.
reference: Patroni's features/dcs_failsafe_mode.feature
tags: [dcs, failsafe]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: kill
    target: dcs-majority
    hold: 30s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
