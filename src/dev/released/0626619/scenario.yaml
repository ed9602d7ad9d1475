name: small
title: A switchover under a small load
tags: []
stack:
  topology: haproxy
  profile: fast
  settings: {}
  fresh: false
load:
  writesPerSecond: 10
  readsPerSecond: 5
  writers: 10
  readers: 5
steady: 2500ms
after: 1s
steps:
  - fault: operation
    target: leader
    operation: switchover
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
  timeline: any
  rejoin:
    means: any
    within: 60s
