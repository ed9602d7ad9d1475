name: leader-cut-off
title: The leader loses its network, with synchronous replication
stack: { settings: { synchronousMode: true } }
steps:
  - { fault: partition, target: leader, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: < 30s
  lostWrites: 0
