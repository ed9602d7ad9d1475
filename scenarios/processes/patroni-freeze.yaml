# yaml-language-server: $schema=../schema.json
name: patroni-freeze
title: Patroni freezes on the leader
act: >
  Act at once, since the old leader still takes writes: {do:stop-old-primary}. Afterwards {do:watchdog}.
description: >
  SIGSTOP of Patroni on the leader, PostgreSQL left alone, no watchdog: the key expires, a replica is promoted, and
  the old primary still takes writes. The planted scenario frozen-patroni expects no stale write, and has to fail.
reference: Patroni's features/frozen_patroni.feature
tags: [leader, process, failover, hazard, acceptance]
acceptance:
  needs: [replica]
  decides: [rto, rpo, one-primary]
  order: 150
  hits: the leader's Patroni
hazard: >
  A frozen Patroni cannot demote its PostgreSQL, which takes writes beside the new primary; a watchdog
  (watchdog.mode required) resets the node before the key expires (watchdog-patroni-freeze).
stack: { topology: haproxy, profile: fast }
steps:
  - fault: process
    target: leader
    process: patroni
    signal: stop
    hold: until-failover
  - wait: 5s
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  # The hazard has to show: were there none, this scenario would be wrong.
  staleWrites: '>= 1'
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
