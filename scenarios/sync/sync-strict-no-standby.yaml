# yaml-language-server: $schema=../schema.json
name: sync-strict-no-standby
title: No standby left, synchronous mode strict
act: >
  Bring a standby back: in strict mode, commits wait for one. If that takes too long, {do:strict-off}.
description: >
  With synchronous_mode_strict and both replicas dead, writes block until a standby is back: nothing is
  acknowledged that only one node has.
reference: Patroni's docs/replication_modes.rst
tags: [replica, sync]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true, synchronousModeStrict: true } }
steps:
  - fault: kill
    target: all-replicas
    hold: 20s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 18s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
