# yaml-language-server: $schema=../schema.json
name: reference-replica-network-loss
title: The only replica loses its network, in strict synchronous mode
act: >
  Commits are waiting for the replica, so repair its network at once, or {do:strict-off}.
description: >
  The only replica is cut off. The check of port 5001 is `/health`, so that its readers move to the leader once HAProxy
  has marked the replica down. With synchronous_mode_strict and one standby, writes have to wait until that standby is
  back.
reference: Patroni's docs/replication_modes.rst
tags: [replica, network, sync, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: partition
    target: any-replica
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 35s'
  # Of all readers together: those on the leader go on.
  readOutage: '< 25s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  # Its stream outlives the cut: wal_sender_timeout is 60 s.
  rejoin: { means: any, within: 75s }
