# yaml-language-server: $schema=../schema.json
name: frozen-patroni
title: 'Planted bug: Patroni frozen on the leader, PostgreSQL left alone'
description: >
  The Patroni process of the leader is stopped (SIGSTOP) and there is no watchdog. Its key expires and a replica is
  promoted, but the old primary does not know: it still takes writes from every client that reaches it. Patroni's
  own test asserts the same. The run has to fail on the stale writes, and has to say for how long two nodes were
  writable.
reference: a planted bug
tags: [planted]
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
  readOutage: '< 3s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  readOnly: replicas
  timeline: '+1'
  rejoin: { means: any, within: 60s }
