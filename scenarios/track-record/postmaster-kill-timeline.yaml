# yaml-language-server: $schema=../schema.json
name: postmaster-kill-timeline
title: A crashed PostgreSQL is started as a standby and promoted
description: >
  SIGKILL of the postmaster on the leader. Patroni used to run crash recovery in single-user mode, start the node as a
  standby and promote it: a longer outage, and a new timeline for the replicas to follow. It can start it in place.
reference: patroni#1733, fixed by patroni#2726 (3.0.4) and patroni#2763 (3.1.0)
tags: [track-record]
bug: postmaster-kill-timeline
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: kill
    hold: 10s
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  timeline: same
