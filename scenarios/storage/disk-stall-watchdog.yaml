# yaml-language-server: $schema=../schema.json
name: disk-stall-watchdog
title: Patroni hangs on the leader's disk, with a watchdog
act: >
  Repair the old leader's disk. The watchdog has reset the node, and a replica has taken over.
description: >
  The remedy for disk-stall-patroni-hangs. The HA loop no longer feeds the watchdog, which resets the node before its
  key expires.
reference: patroni#2388
tags: [leader, disk, watchdog, incident]
stack: { topology: haproxy, profile: fast, watchdog: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: disk-stall, target: leader }
  # `configure` would wait for the leader to apply it.
  - { exec: patronictl edit-config --force --pg work_mem=8MB, target: any-replica, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: '< 35s'
  lostWrites: { async: bounded }
  watchdogResets: 1
  timeline: '+1'
