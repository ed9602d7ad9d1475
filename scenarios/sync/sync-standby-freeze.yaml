# yaml-language-server: $schema=../schema.json
name: sync-standby-freeze
title: The synchronous standby is frozen
act: >
  Nothing at once: Patroni picks another standby after about ttl, so clients need a longer timeout
  (docs/reference/drivers.md#recommended-settings). If the node stays frozen, {do:power-off-standby}.
description: >
  A frozen standby keeps its connection and confirms nothing, so every commit waits until its member key has expired
  and Patroni picks another synchronous standby. An application with a pool waits with it; nothing is lost and no
  client is refused.
reference: Patroni's docs/replication_modes.rst
tags: [replica, sync]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  - fault: pause
    target: sync-standby
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 23s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
