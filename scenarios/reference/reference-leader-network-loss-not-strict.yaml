# yaml-language-server: $schema=../schema.json
name: reference-leader-network-loss-not-strict
title: The leader of two nodes loses its network, without strict mode
act: >
  Nothing while it fails over. Restore the old leader's network soon: until it streams again, the new leader commits
  without a standby, and has the only current data.
description: >
  The leader of two nodes is cut off, without synchronous_mode_strict. The replica takes writes on the next timeline.
  With its network back, the old leader follows, by pg_rewind where it has WAL that the new leader has not.
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [leader, failover, network, sync, reference]
stack: { topology: reference, profile: reference, settings: { synchronousModeStrict: false } }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  # Up to authentication_timeout (60 s) longer than usual: docs/reference/findings.md#slow-rejoin.
  rejoin: { means: any, within: 120s }
