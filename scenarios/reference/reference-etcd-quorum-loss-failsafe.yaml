# yaml-language-server: $schema=../schema.json
name: reference-etcd-quorum-loss-failsafe
title: etcd loses its quorum, two nodes with failsafe mode
act: >
  Restore etcd's quorum soon. Until then, do not stop or restart any Patroni: the leader stays primary only while it
  reaches the replica's Patroni.
description: >
  Two of three etcd members die. failsafe_mode is in the DCS, and the leader reaches the replica's REST API. It keeps
  taking writes (docs/reference/findings.md#inactive-failsafe).
reference: Patroni's features/dcs_failsafe_mode.feature
tags: [dcs, failsafe, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: kill
    target: dcs-majority
    hold: 60s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
