# yaml-language-server: $schema=../schema.json
name: archive-leader-wiped
title: The leader is lost, and rebuilt from the archive
act: >
  Nothing: a replica takes over, and pgBackRest rebuilds the node. Check that the new leader archives its WAL
  (`pgbackrest check`).
description: >
  The leader dies with its disk. Patroni makes its replacement from the backup, without a copy of the new leader. A
  restore from the archive then follows the new timeline, and has every row.
reference: Patroni's docs/replica_bootstrap.rst
tags: [leader, failover, archive]
stack: { profile: fast, archive: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: wipe, target: leader, hold: until-failover }
  - heal: all
  - waitForLog: replica has been created using pgbackrest
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  timeline: '+1'
  rejoin: { means: basebackup, within: 60s }
  archive: { missed: 0 }
