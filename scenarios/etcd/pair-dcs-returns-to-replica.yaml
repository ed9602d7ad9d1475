# yaml-language-server: $schema=../schema.json
name: pair-dcs-returns-to-replica
title: After a DCS outage, the only replica reaches the DCS before the leader
act: >
  Repair the network between the old leader and the DCS, and check that the old leader streams again (`patronictl
  list`).
description: >
  Both nodes of a cluster of two lose the DCS, and the leader demotes itself. The replica reaches the DCS again after 10
  s, and has to take over when the leader key expires.
reference: Pigsty's HA drills, case 7C
tags: [network, dcs, failover]
stack: { nodes: 2 }
steps:
  - parallel:
      - { fault: partition, target: leader, from: all-dcs }
      - { id: replicas, fault: partition, target: all-replicas, from: all-dcs, hold: 10s }
  - heal: replicas
  - wait: 20s # until the leader key has expired
  - heal: all
expect:
  leader: changes
  writeOutage: '< 30s'
  lostWrites: { sync: 0, async: bounded }
  timeline: '+1'
  rejoin: { means: any, within: 75s }
