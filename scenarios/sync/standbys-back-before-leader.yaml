# yaml-language-server: $schema=../schema.json
name: standbys-back-before-leader
title: The standbys die, then the leader; the standbys come back first
act: >
  Bring back the most recent leader before the standbys, because no other node has its last writes. If a standby has
  already been promoted, those writes are lost.
description: >
  Both standbys are killed, and ten seconds later the leader. The standbys are started again, the leader is not, for
  40 s. With asynchronous replication one of them is promoted, without what the leader had acknowledged alone. In
  synchronous mode the leader had taken them out of synchronous_standby_names, if it acknowledged anything without
  them, and none of them may be promoted. It runs in every replication mode (`--replication`); docs/reference/results.md#replication-modes
  compares them.
reference: Patroni's docs/replication_modes.rst, patroni#3327
tags: [leader, replica, replication-modes]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: all-replicas
    silent: false
    id: standbys
    hold: 10s
  - fault: kill
    target: leader
    hold: 1s
  - heal: standbys
  - wait: 40s
  - heal: all
expect:
  leader: any
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
