# yaml-language-server: $schema=../schema.json
name: reference-replica-network-loss-replica-check
title: The only replica loses its network, and reads cannot use the leader
act: >
  Repair the replica's network. Until then, reads fail unless you send them to the read-write port 5000, or
  {do:reads-on-leader}.
description: >
  As reference-replica-network-loss, with `/replica` as HAProxy's check of port 5001: it refuses the leader. The
  only replica is unreachable, so readers have no server for as long as that lasts. synchronous_mode_strict is off,
  to show reads alone: writes wait until Patroni has removed the standby from synchronous_standby_names.
reference: Patroni's docs/rest_api.rst
tags: [replica, network, sync, reference]
stack:
  topology: reference
  profile: reference
  settings: { haproxyRoCheck: OPTIONS /replica, synchronousModeStrict: false }
steps:
  - fault: partition
    target: any-replica
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: any
  readOutage: '> 35s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  # Its stream outlives the cut: wal_sender_timeout is 60 s.
  rejoin: { means: any, within: 75s }
