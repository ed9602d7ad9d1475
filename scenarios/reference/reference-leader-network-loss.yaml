# yaml-language-server: $schema=../schema.json
name: reference-leader-network-loss
title: The leader of two nodes loses its network, in strict synchronous mode
act: >
  The new leader has no standby, so it cannot complete commits. Restore the old leader's network, or {do:strict-off}.
description: >
  The leader of two nodes is cut off. The replica promotes, and HAProxy sends writes there. With synchronous_mode_strict
  it may acknowledge none, since its only standby is the node that was lost (docs/reference/findings.md#strict-mode).
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, network, sync, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: partition
    target: leader
    hold: 75s
  - heal: all
expect:
  leader: changes
  writeOutage: '> 70s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 120s }
