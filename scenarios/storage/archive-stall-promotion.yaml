# yaml-language-server: $schema=../schema.json
name: archive-stall-promotion
title: restore_command hangs during a promotion
act: >
  Repair the WAL archive, and do not kill the hanging restore_command: that can shut the new leader down. Afterwards
  {do:archive-timeout}.
description: >
  PostgreSQL asks the archive for more WAL and for timeline histories before it leaves recovery. The repository hangs
  for 30 s after the leader has stopped. A replica takes the key and stays read-only, and Patroni reports no error.
reference: patroni#3603
tags: [leader, failover, archive, incident, hazard]
hazard: >
  No node takes writes while restore_command hangs. A timeout around the command bounds the outage
  (archive-stall-timeout).
stack: { profile: fast, archive: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: archive-outage, target: all-replicas, action: stall, id: repository }
  - { fault: stop, target: leader, hold: 30s }
  - heal: repository
  - wait: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '> 30s'
  timeline: '+1'
