# yaml-language-server: $schema=../schema.json
name: pause-mode-leader-kill
title: The leader dies in pause mode
act: >
  While paused, Patroni neither fails over nor starts PostgreSQL. If the leader's host is back,
  {do:start-paused-leader}; otherwise {do:end-pause}.
description: >
  Pause mode is on (maintenance) and the leader is killed: Patroni must not promote a replica. Observed for 50 s,
  much longer than the ttl, the last 15 s with the node back: in pause mode Patroni does not start its PostgreSQL
  either (docs/reference/findings.md#crash-in-pause-mode). Then pause mode ends, and with it the outage.
reference: Patroni's docs/pause.rst
tags: [leader, operations]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: operation
    target: leader
    operation: maintenance
    hold: 5s
  - fault: kill
    target: leader
    id: death
    hold: 35s
  - heal: death
  - wait: 15s
  - heal: all
expect:
  # The node that takes the key first when pause mode ends.
  leader: any
  writeOutage: '> 50s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
