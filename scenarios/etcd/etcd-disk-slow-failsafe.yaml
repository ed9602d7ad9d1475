# yaml-language-server: $schema=../schema.json
name: etcd-disk-slow-failsafe
title: The disks of etcd are slow, in failsafe mode
act: >
  Give etcd disks of its own, and alert on etcd_disk_wal_fsync_duration_seconds.
description: >
  As etcd-disk-slow. The leader asks the replicas when etcd does not answer in time, and stays.
reference: etcd syncs its log before it acknowledges a write
tags: [etcd, disk]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: disk-slow, target: all-dcs, iops: 2, hold: 25s }
  - heal: all
expect:
  leader: stays
  writeOutage: none
  timeline: same
