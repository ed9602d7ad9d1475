# yaml-language-server: $schema=../schema.json
name: loaded-postmaster-kill
title: PostgreSQL crashes with WAL to replay
act: >
  Wait for crash recovery, and do not restart PostgreSQL. If recovery takes too long for you, {do:fail-over-on-crash}
  afterwards.
description: >
  As postmaster-kill, with data and under load. Patroni keeps the leader key while PostgreSQL replays all WAL since its
  last checkpoint, although two replicas are ready. The outage grows with that WAL.
reference: Patroni's features/recovery.feature
tags: [data, leader, process]
stack:
  data: 250MB
  background: { rate: 100 }
  walToReplay: 500MB
load: { writesPerSecond: 20, readsPerSecond: 10 }
steady: 5s
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: kill
    hold: until-recovered
expect:
  leader: stays
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
