# yaml-language-server: $schema=../schema.json
name: archive-stall-timeout
title: The archive hangs during a switchover, and its commands have a timeout
act: >
  Repair the WAL archive before pg_wal fills up, and then take a backup. Because archive_command and restore_command
  time out, the switchover finishes even while the archive hangs.
description: >
  The remedy for archive-stall-shutdown and archive-stall-promotion. Both commands run under `timeout`. The shutdown
  and the promotion end while the repository still hangs, after one timeout for each call. The old leader gives up
  on its last segment: without archive_mode always, that would leave a gap in the archive.
reference: patroni#1905, patroni#3603
tags: [operations, failover, archive, incident]
stack: { profile: fast, archive: { commandTimeout: 2s }, postgresql: { archive_mode: always } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - parallel:
      - { fault: archive-outage, target: leader, action: stall }
      - { fault: archive-outage, target: all-replicas, action: stall }
  - { fault: operation, target: leader, operation: switchover, hold: until-failover }
  - wait: until-recovered
  - heal: all
expect:
  leader: changes
  writeOutage: '< 30s'
  timeline: '+1'
