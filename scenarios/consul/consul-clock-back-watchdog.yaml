# yaml-language-server: $schema=../schema.json
name: consul-clock-back-watchdog
title: The clock is set back on a leader that has a watchdog
act: >
  Find out what made the clock jump. The watchdog has reset the old leader; check that it streams again (`patronictl
  list`).
description: >
  The remedy for consul-clock-back. The sleeping Patroni no longer feeds the emulated device, which counts on the
  monotonic clock and resets the node before the key expires.
reference: patroni/patroni#3560
tags: [leader, clock, consul, failover, watchdog, incident]
stack: { topology: consul, profile: fast, watchdog: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - fault: clock-jump
    target: leader
    by: -5min
    hold: until-failover
  - wait: until-recovered
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  watchdogResets: 1
  timeline: '+1'
