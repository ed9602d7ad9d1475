name: force-failover-lagging
title: A lagging replica is promoted by hand, and the diverged old leader is reinitialized
stack:
  settings: { maximumLagOnFailover: 1000 }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { configure: { postgresql: { use_pg_rewind: false } }, keep: true }
  - { id: cut, fault: partition, target: all-replicas, from: leader, hold: 4s }
  - { id: old, fault: kill, target: leader }
  - { waitForLog: My wal position exceeds maximum replication lag }
  - { exec: patronictl failover --candidate "$HOSTNAME" --force, target: any-replica, hold: until-failover }
  - heal: all
  - { waitForLog: forked off current database system timeline, target: { step: old } }
  - { exec: patronictl reinit "$CHAOS_SCOPE" "$HOSTNAME" --force, target: { step: old }, hold: until-recovered }
expect: { leader: changes, writeOutage: any, lostWrites: '>= 1' }
