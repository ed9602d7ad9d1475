# yaml-language-server: $schema=../schema.json
name: reinit-stopped
title: A replica that is stopped during its base backup never comes back
description: >
  Patroni is stopped while it copies the leader. It used to leave half a data directory behind, and to refuse it after the
  next start: "system ID is invalid", without an end.
reference: patroni#3224, fixed by patroni#3232 (4.0.5)
tags: [track-record]
bug: reinit-stopped
stack: { settings: { synchronousMode: true } }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: bandwidth, target: async-standby, rate: 200kB/s, id: slow }
  - { fault: operation, target: async-standby, operation: reinit, hold: 5s }
  - { fault: stop, target: async-standby, grace: 20s, id: gone, hold: 3s }
  - heal: all
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  timeline: same
  rejoin: { means: basebackup, within: 90s }
