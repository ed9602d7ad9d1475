# yaml-language-server: $schema=../schema.json
name: postmaster-kill-immediate-failover
title: PostgreSQL crashes, and Patroni is set to fail over at once
act: >
  Nothing while it fails over. Afterwards look for the cause of the crash in PostgreSQL's log, and check that the
  old leader streams again (`patronictl list`).
description: >
  As postmaster-kill, with primary_start_timeout 0: Patroni releases the leader key instead of waiting for crash
  recovery.
reference: Patroni's features/recovery.feature
tags: [leader, process, failover]
stack: { topology: haproxy, profile: fast, settings: { primaryStartTimeout: 0 } }
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: kill
    hold: until-failover
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
