# yaml-language-server: $schema=../schema.json
name: paused-switchover
title: A switchover in pause mode
act: >
  Nothing: it is planned. In pause mode you must name the candidate, and afterwards check that the old leader streams
  (`patronictl list`).
description: >
  Pause mode is on (maintenance), in which Patroni never fails over by itself. A switchover to a named candidate still
  takes place. It has to lose nothing, and the old leader follows the new one.
reference: Patroni's docs/pause.rst
tags: [operations, failover]
stack: { topology: haproxy, profile: fast, firstLeader: patroni1 }
steps:
  - fault: operation
    target: leader
    operation: maintenance
  - fault: operation
    target: leader
    operation: switchover
    # In synchronous mode, Patroni accepts no other candidate.
    candidate: commit-standby
    hold: until-failover
  - heal: all
expect:
  leader: changes
  winner: patroni2
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
