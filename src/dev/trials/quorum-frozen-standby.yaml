name: quorum-frozen-standby
title: With quorum commit, no commit waits for a frozen standby
stack: { patroni: { synchronous_mode: quorum } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { fault: pause, target: commit-standby, hold: 8s }
  - heal: all
expect: { leader: stays, writeOutage: none }
