# yaml-language-server: $schema=../schema.json
name: sync-standby-behind
title: A standby counts as synchronous before it has caught up
description: >
  The synchronous standby dies, and the other one, far behind on a slow link, takes its place. PostgreSQL calls it
  synchronous at once, and Patroni used to believe that. When the leader dies too, the lagging standby is promoted
  and loses what the dead standby had confirmed. Since the fix no node is promoted until a node with all writes is
  back.
reference: patroni#2524 (3.0.0)
tags: [track-record]
bug: sync-standby-behind
stack: { settings: { synchronousMode: true } }
load: { writesPerSecond: 100 }
steps:
  - { fault: bandwidth, target: async-standby, rate: 8kB/s, id: slow, hold: 20s }
  - { fault: kill, silent: false, target: sync-standby, id: other, hold: 8s }
  - { fault: kill, silent: false, target: leader, id: death, hold: 45s }
  - heal: all
expect:
  leader: any
  writeOutage: '> 40s'
  lostWrites: 0
