# yaml-language-server: $schema=../schema.json
name: replica-network-loss
title: A replica loses its network
act: >
  Nothing at once: its reads move to any other replica. Repair the replica's network, and check its lag in bytes:
  `patronictl list` may show `streaming` even during the cut.
description: >
  One replica is cut off from the network. No failover, no failed write; its reads move to the other replica, and
  it streams again once the network is back.
reference: docs/reference/findings.md#silent-replica
tags: [replica, network, acceptance]
acceptance:
  needs: [replica]
  order: 42
  hits: a standby's network
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: any-replica
    hold: 15s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: any, within: 75s }
