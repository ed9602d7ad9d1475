name: synchronous
title: Procedures for a cluster in synchronous mode
stack: { settings: { synchronousMode: true, retryTimeout: 6 } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  # A thawed leader acknowledges no stale write.
  - { fault: pause, target: leader, hold: until-failover }
  - wait: 3s
  - heal: all
  - wait: until-recovered
  - wait: 5s
  # The tag nosync takes a slow standby out of the path of commits.
  - { id: slow, fault: bandwidth, target: sync-standby, rate: 8kB/s, hold: 3s }
  - { configure: { tags: { nosync: true } }, target: { step: slow }, hold: 5s }
  - { sql: 'CREATE TABLE quick AS SELECT generate_series(1, 20000); DROP TABLE quick', timeout: 5s }
  - heal: all
  - wait: until-recovered
  # A standby that hangs is powered off and on again.
  - { id: standby, fault: process, target: sync-standby, process: walreceiver, signal: stop, hold: 5s }
  - { fault: kill, target: { step: standby } }
  - heal: all
  - wait: until-recovered
  - wait: 5s
  # The third node is promoted by hand, after the leader and its synchronous standby have died.
  - { id: third, exec: 'true', target: async-standby }
  - { fault: kill, target: [leader, sync-standby], hold: 25s }
  - { exec: patronictl failover --candidate "$HOSTNAME" --force, target: { step: third }, hold: until-failover }
  - heal: all
expect: { leader: any, writeOutage: any, lostWrites: '>= 0', staleWrites: 0 }
