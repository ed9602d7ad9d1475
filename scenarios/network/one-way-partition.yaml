# yaml-language-server: $schema=../schema.json
name: one-way-partition
title: The leader can send to other nodes, but receives nothing
act: >
  Nothing while it fails over. After the failover, repair the network in both directions, and check that the old leader
  streams again (`patronictl list`).
description: >
  Only what comes in to the leader from other members is dropped; what it sends still arrives. TCP needs both
  directions, so it has to demote itself as if it were cut off.
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [leader, failover, network]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: leader
    direction: in
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '< 40s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  # As leader-network-loss.
  rejoin: { means: any, within: 120s }
