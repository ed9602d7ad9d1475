# yaml-language-server: $schema=../schema.json
name: replicas-dcs-cut
title: Only the replicas lose the DCS
act: >
  Repair the network between the replicas and the DCS soon: until then, no replica can be promoted if the leader fails.
description: >
  The replicas are cut off from the DCS for longer than ttl, so their member keys expire. The leader keeps its key, and
  writers must not notice.
reference: Pigsty's HA drills, case 3C
tags: [replica, network, dcs, acceptance]
acceptance:
  needs: [replica, dcs]
  order: 44
  hits: replicas' link to the DCS
steps:
  - { fault: partition, target: all-replicas, from: all-dcs, hold: 25s }
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
