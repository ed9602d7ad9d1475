# yaml-language-server: $schema=../schema.json
name: watchdog-slow-switchover
title: A switchover takes longer than the watchdog's timeout
act: >
  Do not wait for the watchdog: Patroni keeps feeding it, and keeps the leader key. Find the backend that holds up the
  shutdown, and {do:resume-process}.
description: >
  A frozen backend holds up PostgreSQL's shutdown for longer than ttl. Patroni demotes in a thread, and its HA loop
  goes on. So the node is not reset, and no replica takes over until the backend has ended.
reference: patroni#2396
tags: [operations, failover, watchdog, incident]
stack: { profile: fast, watchdog: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: process, target: leader, process: session, signal: stop }
  - { fault: operation, target: leader, operation: switchover, hold: 5s }
  - heal: all
  - wait: until-failover
expect:
  leader: changes
  writeOutage: '> 20s'
  watchdogResets: 0
  timeline: '+1'
