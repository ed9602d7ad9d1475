name: stop-old-primary
title: PostgreSQL is stopped under a frozen Patroni, after the failover
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { id: old, fault: process, target: leader, process: patroni, signal: stop, hold: until-failover }
  - { sql: SELECT pg_is_in_recovery(), target: { step: old }, expect: { output: f } }
  - { exec: pg_ctl stop -m immediate, user: postgres, target: { step: old }, hold: 3s }
  - { exec: pg_isready, target: { step: old }, expect: error }
  - heal: all
expect:
  { leader: changes, writeOutage: any, lostWrites: { sync: 0, async: bounded }, staleWrites: '>= 1', rejoin: rewind }
