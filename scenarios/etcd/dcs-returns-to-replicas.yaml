# yaml-language-server: $schema=../schema.json
name: dcs-returns-to-replicas
title: After a DCS outage, the replicas reach the DCS before the leader
act: >
  Repair the network between the old leader and the DCS, and check that the old leader streams again (`patronictl
  list`).
description: >
  All nodes lose the DCS, and the leader demotes itself. The replicas reach the DCS again after 10 s, and one of them
  has to take over when the leader key expires.
reference: Pigsty's HA drills, case 8C
tags: [network, dcs, failover, acceptance]
acceptance:
  needs: [replica, dcs]
  order: 116
  hits: all links to the DCS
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
