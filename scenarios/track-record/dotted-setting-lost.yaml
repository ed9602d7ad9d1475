# yaml-language-server: $schema=../schema.json
name: dotted-setting-lost
title: A replica loses a setting with a dot in its name
description: >
  Patroni is killed on both replicas and starts again. It reads the settings of the running PostgreSQL from pg_settings,
  which does not list those with a dot. After a switchover the replica that was not promoted follows another leader, and
  Patroni writes its postgresql.conf without them.
reference: docs/reference/findings.md#dotted-settings; from patroni#2876 (3.1.2)
tags: [track-record]
bug: dotted-setting-lost
# On the stack of an earlier run the setting may be gone already.
stack: { postgresql: { myapp.tenant: blue }, fresh: true }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: process, target: all-replicas, process: patroni, signal: kill, hold: 10s }
  - { fault: operation, target: leader, operation: switchover, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: 0
  timeline: '+1'
