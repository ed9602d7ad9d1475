# yaml-language-server: $schema=../schema.json
name: postmaster-freeze
title: PostgreSQL freezes on the leader
act: >
  Patroni does not fail over by itself. If a signal stopped the postmaster, {do:resume-process}; otherwise
  {do:power-off-leader}.
description: >
  SIGSTOP of the postmaster and nothing else. Sessions that are open go on, new ones hang. Patroni sees a process
  that exists and keeps the leader key. Observed for 30 s.
reference: patroni#1371
tags: [leader, process, hazard]
hazard: >
  Patroni does not fail over from a PostgreSQL that hangs but exists; no setting closes this gap, so watch new
  sessions from outside and alert.
stack: { topology: haproxy, profile: fast }
# Long: PostgreSQL first answers every client that has given up meanwhile (docs/reference/findings.md#reconnect-storms).
after: 30s
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: stop
    hold: 30s
  - heal: all
expect:
  leader: stays
  # The load renews its sessions, and new ones hang.
  writeOutage: '> 15s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
