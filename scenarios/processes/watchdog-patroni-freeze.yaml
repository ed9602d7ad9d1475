# yaml-language-server: $schema=../schema.json
name: watchdog-patroni-freeze
title: Patroni freezes on a leader that has a watchdog
act: >
  Nothing: the watchdog resets the node before a replica takes over. After the watchdog has rebooted the old leader,
  check that it streams (`patronictl list`).
description: >
  The remedy for patroni-freeze. The frozen Patroni no longer feeds the emulated device, which kills PostgreSQL
  safety_margin seconds before the leader key expires. No write is stale.
reference: Patroni's docs/watchdog.rst
tags: [leader, process, failover, watchdog]
stack: { profile: fast, watchdog: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: process, target: leader, process: patroni, signal: stop, hold: until-failover }
  - wait: 5s
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  watchdogResets: 1
  timeline: '+1'
  rejoin: { means: any, within: 75s }
