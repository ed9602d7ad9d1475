# yaml-language-server: $schema=../schema.json
name: disk-full
title: The leader's disk is full
act: >
  Enlarge the leader's volume, and never delete files in pg_wal. Patroni does not fail over while PostgreSQL keeps
  running, but a full WAL disk can crash PostgreSQL.
description: >
  Every node has a disk of its own of 384 MB; the leader's is filled to the last block for 30 s. Patroni looks at
  whether PostgreSQL runs and renews the leader key; it does not ask whether it can write.
reference: patroni#1732, patroni#2997
tags: [leader, postgresql, resources, hazard]
hazard: >
  Writes fail for as long as the disk is full, and no replica takes over. No setting of Patroni closes this: alert on
  the free space, and keep WAL and data on disks of their own.
stack: { topology: haproxy, profile: fast, settings: { dataDisk: 384MB } }
steps:
  - fault: disk-full
    target: leader
    hold: 30s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 20s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
