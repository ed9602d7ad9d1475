name: leader-kill
title: The leader dies
act: >
  Nothing while it fails over. Afterwards check that the old leader streams
  again (`patronictl list`), and reinitialise it if it does not (`patronictl
  reinit`).
description: >
  The leader's container is killed (SIGKILL), as in a power loss: the leader key
  is not released, so the replicas wait for its ttl to run out before one of
  them promotes. The writes that had not reached that replica are lost, within
  the bounds of asynchronous replication. Then the old leader is started again
  and has to come back as a replica.
reference: Patroni's docs/replication_modes.rst
tags:
  - leader
  - failover
stack:
  topology: haproxy
  suite: trixie
  profile: fast
  settings: {}
  fresh: false
load:
  writesPerSecond: 100
  readsPerSecond: 50
  writers: 10
  readers: 5
  connectTimeout: 2s
  statementTimeout: 30s
  backoff:
    initial: 100ms
    max: 1s
steady: 2500ms
after: 1s
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
rounds: 1
expect:
  leader: changes
  writeOutage: predicted
  readOutage: any
  lostWrites:
    sync: 0
    async: bounded
  staleWrites: 0
  misroutes: 0
  readsOnPrimary: 0
  twoHolders: < 1s
  timeline: "+1"
  rejoin:
    means: any
    within: 60s
