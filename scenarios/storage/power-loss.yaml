# yaml-language-server: $schema=../schema.json
name: power-loss
title: All nodes lose power and what they had not synced
act: >
  Start the nodes. With fsync and synchronous mode, every acknowledged write is on two disks.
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
