# yaml-language-server: $schema=../schema.json
name: postmaster-cannot-restart
title: PostgreSQL crashes on the leader and cannot start again
act: >
  Nothing while it fails over. After the failover, repair PostgreSQL's installation on the old leader, and check that
  the node streams again (`patronictl list`).
description: >
  The postmaster is killed and its binary is gone, as after a broken upgrade. Patroni cannot restart it: it has to
  release the leader key, and a replica takes over.
reference: Patroni's features/recovery.feature
tags: [leader, postgresql]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: keep-down
    hold: until-failover
  - heal: all
expect:
  leader: changes
  # Patroni gives the key up; with one that only expires it would be 20 s, and the bound is 8.5 s.
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
