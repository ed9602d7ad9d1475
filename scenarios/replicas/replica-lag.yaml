# yaml-language-server: $schema=../schema.json
name: replica-lag
title: A replica receives WAL and does not replay it
act: >
  Find out why the replica's WAL replay has stalled. Until it catches up, {do:tag-lagging-replica}.
description: >
  WAL replay stalls on one replica for 20 s while it streams on. Writes and the leader must not be affected. Reads
  there return old data, and HAProxy's check does not see it.
reference: Patroni's docs/replication_modes.rst, maximum_lag_on_failover
tags: [replica]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: replay-pause
    target: any-replica
    hold: 20s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  readOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
