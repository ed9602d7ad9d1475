# yaml-language-server: $schema=../schema.json
name: etcd-disk-slow
title: The disks of etcd are slow
act: >
  Give etcd disks of its own, and alert on etcd_disk_wal_fsync_duration_seconds. To keep the leader through such a
  stall, {do:failsafe-mode}.
description: >
  Every member of etcd gets 2 disk operations a second for 25 s. All stay up, but answer too late: the leader demotes
  itself.
reference: etcd syncs its log before it acknowledges a write
tags: [etcd, disk]
stack: { topology: haproxy, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: disk-slow, target: all-dcs, iops: 2, hold: 25s }
  - heal: all
expect:
  leader: any
  writeOutage: '> 1s'
