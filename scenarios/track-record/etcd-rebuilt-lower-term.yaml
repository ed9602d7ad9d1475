# yaml-language-server: $schema=../schema.json
name: etcd-rebuilt-lower-term
title: Patroni refuses a new etcd with a lower Raft term than the old one
description: >
  etcd has an election, and later loses all its data. Since the fix for members that return with stale data, Patroni
  takes the new cluster's lower Raft term for one of those and never asks it again. Older versions go on by
  themselves.
reference: docs/reference/findings.md#rebuilt-etcd; from patroni#3318 (4.0.6)
tags: [track-record]
bug: etcd-rebuilt-lower-term
stack: { fresh: true }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: kill, silent: false, target: dcs-leader, hold: 5s }
  - heal: all
  - wait: 3s
  - { fault: wipe, target: all-dcs, hold: 10s }
  - heal: all
  - wait: 40s
expect:
  leader: any
  writeOutage: '< 45s'
  lostWrites: 0
