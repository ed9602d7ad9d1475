# yaml-language-server: $schema=../schema.json
name: consul-clock-back
title: The leader's clock is set back, with Consul
act: >
  Find out what made the clock jump: Patroni's HA loop stands still for as long, and the leader key expires. To have
  such a leader reset in time, {do:watchdog}.
description: >
  The leader's wall clock jumps back by 5 min. Patroni plans its next HA cycle by that clock, and sleeps for as
  long. The key expires, and HAProxy takes the leader out. No replica takes over, since the REST API still shows a
  running primary. Observed for 45 s.
  One slow answer of that API lets a replica take over beside it. With etcd, the leader wakes when its key expires,
  and takes it again.
reference: patroni/patroni#3560
tags: [leader, clock, consul, hazard, incident]
hazard: >
  A step back of the clock stops Patroni's HA loop for as long, and nothing fails over. A watchdog resets the node
  before the key expires.
stack: { topology: consul, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - fault: clock-jump
    target: leader
    by: -5min
    hold: 45s
  - heal: all
expect:
  # A replica takes the free key if the REST API misses one answer, as it may while the heal restarts Patroni.
  leader: any
  staleWrites: '>= 0'
  # 45 s, of which the key lasts for ttl, 20 s.
  writeOutage: '> 15s'
  lostWrites: { sync: 0, async: bounded }
