# yaml-language-server: $schema=../schema.json
name: power-loss
title: All nodes lose power, and with it all data not yet synced to disk
act: >
  Start the nodes. If fsync was on and commits waited for a synchronous standby, no acknowledged write is lost: each is
  on the disks of two nodes.
description: >
  PostgreSQL and etcd lose power together, and their disks drop all that was not synced. No acknowledged write is lost.
  power-loss-fsync-off is the same run without fsync.
reference: a commit is acknowledged after its WAL was synced
tags: [power, disk]
stack: { topology: haproxy, profile: fast, replication: sync }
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
  lostWrites: 0
