# yaml-language-server: $schema=../schema.json
name: watchdog-slow-stop
title: Stopping Patroni takes longer than the watchdog's timeout
act: >
  Nothing: the node is reset, and a replica takes over after ttl. Next time, switch over before you stop Patroni on
  the leader.
description: >
  A frozen backend holds up PostgreSQL's shutdown while Patroni itself is stopped. The HA loop is over, and Patroni
  disarms the watchdog only once all client backends have ended. So even this planned shutdown resets the node.
reference: patroni#2396, patroni/ha.py (shutdown)
tags: [leader, failover, watchdog, incident]
stack: { profile: fast, watchdog: { bootTime: 10s } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: process, target: leader, process: session, signal: stop }
  - { fault: stop, target: leader, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  watchdogResets: 1
  timeline: '+1'
  rejoin: { means: any, within: 75s }
