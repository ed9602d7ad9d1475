name: power-off-hung-leader
title: A leader whose PostgreSQL hangs is powered off
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { fault: process, target: leader, process: postmaster, signal: stop, hold: 5s }
  - { fault: kill, target: leader, hold: until-failover }
  - heal: all
expect: { leader: changes, writeOutage: '< 45s', lostWrites: { sync: 0, async: bounded }, rejoin: { means: any } }
