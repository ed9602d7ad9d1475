# yaml-language-server: $schema=../schema.json
name: commit-standby-freeze
title: A standby is frozen
act: >
  Nothing at once: where commits wait for the frozen standby, Patroni picks another after about ttl. If the node stays
  frozen, {do:power-off-standby}.
description: >
  A standby that commits wait for is frozen: it keeps its connection and confirms nothing. With asynchronous
  replication no commit waits for it, with a quorum any other standby does; with named standbys every commit waits
  until Patroni picks others. It runs in every replication mode (`--replication`); docs/reference/results.md#replication-modes compares
  them.
reference: Patroni's docs/replication_modes.rst
tags: [replica, replication-modes]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: pause
    target: commit-standby
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 30s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
