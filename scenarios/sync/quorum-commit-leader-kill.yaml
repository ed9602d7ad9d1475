# yaml-language-server: $schema=../schema.json
name: quorum-commit-leader-kill
title: The leader dies while commits wait for a quorum
act: >
  Nothing while it fails over. Start the old leader's host again, and check that the node streams (`patronictl list`).
description: >
  As leader-kill with synchronous_mode quorum (Patroni 4.0 and later): a commit waits for any one of the two
  replicas, and only a replica that has all of it may be promoted. No acknowledged write may be lost.
reference: Patroni's docs/replication_modes.rst
tags: [leader, sync, failover]
stack: { topology: haproxy, profile: fast, patroni: { synchronous_mode: quorum } }
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
