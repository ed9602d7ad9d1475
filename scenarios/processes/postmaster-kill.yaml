# yaml-language-server: $schema=../schema.json
name: postmaster-kill
title: PostgreSQL crashes on the leader
act: >
  Nothing: Patroni starts PostgreSQL again in place. After PostgreSQL has restarted, look for the cause of the crash in
  PostgreSQL's log and in `dmesg`.
description: >
  SIGKILL of the postmaster. Patroni starts PostgreSQL again in place (primary_start_timeout 300): the same node
  stays the leader on the same timeline, and nothing is lost.
reference: Patroni's features/recovery.feature
tags: [leader, process, acceptance]
acceptance:
  decides: [rto]
  order: 100
  hits: the leader's PostgreSQL
stack: { topology: haproxy, profile: fast }
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: kill
    hold: 10s
expect:
  leader: stays
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
