# yaml-language-server: $schema=../schema.json
name: sync-standby-loss
title: The synchronous standby dies
act: >
  Nothing at once: Patroni picks another synchronous standby, and commits go on. Bring the dead standby back soon: if
  the remaining standby fails too, the leader has none.
description: >
  With synchronous_mode writes wait for the standby whose programs have crashed until Patroni picks another. No
  failover, no loss. A standby whose host falls silent costs more: see sync-standby-freeze.
reference: Patroni's docs/replication_modes.rst
tags: [replica, sync]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  - fault: kill
    target: sync-standby
    silent: false
    hold: 25s
  - heal: all
expect:
  leader: stays
  # Its connection is closed, so Patroni does not wait for ttl, 20 s.
  writeOutage: '< 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
