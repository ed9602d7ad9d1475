# yaml-language-server: $schema=../schema.json
name: watchdog-missing
title: The replicas require a watchdog, but have no watchdog device
act: >
  On a replica, load the watchdog's kernel module, and let Patroni's user write to the device. Until then, Patroni
  refuses to promote and logs `Watchdog device is not usable`.
description: >
  With mode required, replicas without a device stream as usual. When the leader stops, none of them takes the free
  key. After 15 s they get their devices back, and one takes over without a restart.
reference: Patroni's docs/watchdog.rst
tags: [leader, failover, watchdog, hazard]
hazard: >
  Nothing fails over while no replica has a device. Alert on watchdog_failed in GET /patroni, as `watch` does. With
  mode automatic a replica takes over, but unprotected.
stack: { profile: fast, watchdog: { mode: required } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: watchdog-missing, target: all-replicas, id: devices }
  - { fault: stop, target: leader, hold: 15s }
  - heal: devices
  - wait: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '> 15s'
  watchdogResets: 0
  timeline: '+1'
  rejoin: { means: any, within: 60s }
