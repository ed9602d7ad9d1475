# yaml-language-server: $schema=../schema.json
name: power-loss-fsync-off
title: All nodes lose power, with fsync off
act: >
  Do not trust the data: with fsync off, it may be corrupt even if PostgreSQL starts. Find your last backup from
  before the power loss.
description: >
  As power-loss, with fsync off on all nodes. The leader and its synchronous standby acknowledge writes that are only in
  memory, and lose them.
reference: without fsync, a commit is acknowledged before its WAL is on disk
tags: [power, disk, hazard]
hazard: >
  Without fsync, synchronous mode does not protect acknowledged writes from a power loss of all nodes.
stack: { topology: haproxy, profile: fast, replication: sync, postgresql: { fsync: 'off' }, fresh: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - parallel:
      - { fault: power-loss, target: leader }
      - { fault: power-loss, target: all-replicas }
      - { fault: power-loss, target: all-dcs }
  - heal: all
expect:
  leader: any
  writeOutage: any
  lostWrites: '> 0'
