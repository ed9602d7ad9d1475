# yaml-language-server: $schema=../schema.json
name: sync-leader-kill
title: The leader dies, replication is synchronous
act: >
  Nothing while it fails over. Afterwards check that the old leader streams again and that `patronictl list` shows
  a Sync Standby.
description: >
  As leader-kill with synchronous_mode, three times in a row: no acknowledged write may be lost, not one.
reference: Patroni's docs/replication_modes.rst
tags: [leader, sync, failover]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
rounds: 3
expect:
  # In the third round the first leader may lead again.
  leader: any
  writeOutage: '< 33s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  rejoin: { means: any, within: 75s }
