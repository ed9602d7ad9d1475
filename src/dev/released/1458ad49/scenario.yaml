name: small
title: A switchover under a small load
tags: []
stack:
  topology: haproxy
  suite: trixie
  profile: fast
  settings: {}
  fresh: false
load:
  writesPerSecond: 10
  readsPerSecond: 5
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
  - fault: operation
    target: leader
    operation: switchover
    answer: accepted
    hold: until-failover
rounds: 1
expect:
  leader: changes
  writeOutage: < 20s
  readOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readsOnPrimary: 0
  twoHolders: < 1s
  timeline: any
