# yaml-language-server: $schema=../schema.json
name: reinit-killed
title: A replica dies while it is reinitialized
act: >
  Patroni does not retry by itself, so {do:reinit}.
description: >
  A replica takes a base backup when its host dies. What it had copied is neither empty nor a database. After the start
  Patroni says so in its log, and waits. A second reinit repairs it.
reference: zalando/postgres-operator#1587, patroni#747
hazard: >
  The replica stays out until it is reinitialised. No setting changes that.
tags: [replica, published, hazard]
stack:
  topology: haproxy
  profile: fast
  settings: { synchronousMode: true }
  # A base backup switches the WAL segment, and commits wait until the synchronous standby has the rest of the old one.
  # With 16 MB, that alone can count as an outage on two cores.
  layout: { initdb: { walSegmentSize: 1MB } }
steps:
  # Slow, so that the backup is still under way.
  - fault: bandwidth
    target: async-standby
    rate: 200kB/s
    id: slow
  - fault: operation
    target: { step: slow }
    operation: reinit
    hold: 5s
  - fault: kill
    target: { step: slow }
    id: death
    hold: 2s
  - heal: death
  - heal: slow
  - wait: 20s
  - fault: operation
    target: { step: slow }
    operation: reinit
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: basebackup, notBefore: 18s, within: 75s }
