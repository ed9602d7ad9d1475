# yaml-language-server: $schema=../schema.json
name: strict-leader-kill
title: After a failover in strict synchronous mode writes never come back
description: >
  The promoted node asks for a synchronous standby, and its own HA loop then commits a transaction that waits for one.
  No standby can connect, because its slot would be created later in that same loop.
reference: patroni#2738, fixed by patroni#2741 (3.0.4)
tags: [track-record]
bug: strict-leader-kill
stack: { settings: { synchronousMode: true, synchronousModeStrict: true } }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - fault: kill
    silent: false
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '< 40s'
  lostWrites: 0
  timeline: '+1'
