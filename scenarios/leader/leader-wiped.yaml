# yaml-language-server: $schema=../schema.json
name: leader-wiped
title: The leader comes back at once with an empty disk
act: >
  Nothing: a replica takes over, and the old leader is cloned from it. Find out what emptied the disk.
description: >
  The leader's host is replaced within its ttl, under the same name. Patroni finds no data but its own leader key.
  It has to release the key, and must not bootstrap a new cluster.
reference: patroni#542, patroni#420
tags: [leader, failover, published]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: wipe
    target: leader
    hold: 2s
  - heal: all
expect:
  leader: changes
  # Not the ttl of 20 s: the key is released.
  writeOutage: '< 15s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: basebackup, within: 90s }
