# yaml-language-server: $schema=../schema.json
name: archive-stall-shutdown
title: archive_command hangs during a switchover
act: >
  Repair the WAL archive: until then, the old leader cannot finish its shutdown, so the cluster is one replica short.
  Afterwards {do:archive-timeout}.
description: >
  PostgreSQL does not exit before it has archived its last WAL. Patroni releases the leader key once the shutdown
  checkpoint has reached a replica, so writes go on. The old leader stays down until the repository answers.
reference: patroni#1905, patroni#2067
tags: [operations, failover, archive, incident]
stack: { profile: fast, archive: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: archive-outage, target: leader, action: stall }
  - { fault: operation, target: leader, operation: switchover, hold: 20s }
  - heal: all
  - wait: until-recovered
expect:
  leader: changes
  writeOutage: '< 20s'
  timeline: '+1'
  rejoin: { means: any, notBefore: 20s, within: 60s }
