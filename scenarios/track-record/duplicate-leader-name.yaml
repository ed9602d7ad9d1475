# yaml-language-server: $schema=../schema.json
name: duplicate-leader-name
title: A second node with the leader's name is let into the cluster
description: >
  A copied host starts with the leader's name and an empty disk. Patroni used to let it in: it deletes the leader key as
  its own, copies the cluster, and then finds "its" key again.
reference: patroni#1804, fixed by patroni#2724 (3.0.4)
tags: [track-record]
bug: duplicate-leader-name
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: duplicate, target: leader, hold: 20s }
  - heal: all
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  timeline: same
