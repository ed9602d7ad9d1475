# yaml-language-server: $schema=../schema.json
name: pair-replica-dcs-cut
title: The only replica loses the DCS
act: >
  Repair the network between the replica and the DCS soon: until then, the replica cannot be promoted if the leader
  fails.
description: >
  In a cluster of two, the replica is cut off from the DCS for longer than ttl. It must not promote itself, and writers
  must not notice.
reference: Pigsty's HA drills, case 2C
tags: [replica, network, dcs]
stack: { nodes: 2 }
steps:
  - { fault: partition, target: all-replicas, from: all-dcs, hold: 25s }
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
