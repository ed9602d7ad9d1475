# yaml-language-server: $schema=../schema.json
name: minimal-leader-network-loss
title: The leader of two nodes without a proxy loses its network
act: >
  Nothing while it fails over. Restore the old leader's network soon: until that node streams again (`patronictl list`),
  only the new leader has the current data.
description: >
  Leadership follows the DCS where the network is broken, so that there is no split-brain. The leader is cut off from
  etcd and from the other node. It has to demote itself before the replica takes writes, which is checked by writing to
  both nodes directly. Afterwards it follows the new timeline. Clients still reach it without a proxy: what it
  acknowledged between the cut and its demotion is lost.
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [leader, failover, network, minimal]
stack: { topology: minimal, profile: fast }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  # Usually 6 s; up to authentication_timeout (60 s) longer: docs/reference/findings.md#slow-rejoin.
  rejoin: { means: any, within: 75s }
