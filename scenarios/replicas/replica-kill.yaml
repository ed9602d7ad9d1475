# yaml-language-server: $schema=../schema.json
name: replica-kill
title: A replica dies
act: >
  Nothing at once: reads move to any other replica. Bring the dead replica back, and check that it streams (`patronictl
  list`).
description: >
  A replica dies with its host, and is started again. Writers must not notice; reads move to the other
  replica.
reference: a lost replica causes no failover
tags: [replica, acceptance]
acceptance:
  needs: [replica]
  decides: [rto]
  order: 40
  hits: a standby's host
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: any-replica
    hold: 10s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: [restart], within: 60s }
