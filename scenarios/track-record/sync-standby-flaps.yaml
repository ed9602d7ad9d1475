# yaml-language-server: $schema=../schema.json
name: sync-standby-flaps
title: Commits wait for a synchronous standby that came back for a moment
description: >
  With two synchronous standbys one of them returns, and is gone again before Patroni counts it as synchronous. It used
  to stay in synchronous_standby_names, so that every commit waited until it came back for good.
reference: patroni#3468 and patroni#3369, fixed by patroni#3370 (4.0.6)
tags: [track-record]
bug: sync-standby-flaps
stack: { settings: { synchronousMode: true, synchronousNodeCount: 2 } }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2, statementTimeout: 60s }
steps:
  - { fault: kill, silent: false, target: any-replica, id: first, hold: 8s }
  - heal: first
  # Patroni gives it to PostgreSQL 2 to 3 s after its start, and notes it in /sync a second later.
  - wait: 3s
  - { fault: kill, silent: false, target: { step: first }, hold: 35s }
  - heal: all
expect:
  leader: any
  writeOutage: '< 30s'
  lostWrites: 0
