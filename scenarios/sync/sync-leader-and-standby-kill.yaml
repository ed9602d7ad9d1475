# yaml-language-server: $schema=../schema.json
name: sync-leader-and-standby-kill
title: The leader and its synchronous standby die together
act: >
  Bring the old leader or its synchronous standby back: only they have every acknowledged write. As a last resort,
  {do:force-failover}.
description: >
  With synchronous_mode only the standby that died too has every acknowledged write. The third node must not be
  promoted, however long it takes: observed for 40 s, twice the ttl.
reference: Patroni's docs/replication_modes.rst
tags: [leader, replica, sync]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  - fault: kill
    target: leader
  - fault: kill
    target: sync-standby
    hold: 40s
  - heal: all
expect:
  leader: any
  writeOutage: '> 38s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
