# yaml-language-server: $schema=../schema.json
name: patroni-kill-stays-down
title: Patroni dies and stays down
act: >
  The old leader still takes writes, so start its Patroni at once; if you cannot, {do:stop-old-primary}.
  Afterwards {do:watchdog}.
description: >
  SIGKILL of Patroni on the leader, and it is not started again: PostgreSQL is an orphan that still takes writes. The
  key expires, a replica is promoted, and two nodes are writable until Patroni is back. HAProxy takes the node
  out, since port 8008 refuses.
reference: Patroni's docs/watchdog.rst
tags: [leader, process, failover, hazard]
hazard: >
  An orphaned primary takes writes beside the new one until Patroni is back; a watchdog (watchdog.mode required)
  resets the node before the key expires, if safety_margin exceeds loop_wait. Try it with stack.watchdog.
stack: { topology: haproxy, profile: fast }
steps:
  - fault: process
    target: leader
    process: patroni
    signal: keep-down
    hold: until-failover
  - wait: 5s
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  # The hazard has to show: were there none, this scenario would be wrong.
  staleWrites: '>= 1'
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
