# yaml-language-server: $schema=../schema.json
name: archive-gap-always
title: The replicas archive what the lost leader could not
act: >
  Nothing: the archive is complete. Find out why the old leader could not write to the WAL archive.
description: >
  The remedy for archive-gap. With archive_mode always each replica archives the segments that it receives.
  pgBackRest needs archive-mode-check=n for that.
reference: PostgreSQL's manual, Continuous Archiving in Standby
tags: [leader, failover, archive]
stack: { profile: fast, archive: true, postgresql: { archive_mode: always } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - sql: SELECT pg_switch_wal()
  - wait: 3s
  - { fault: archive-outage, target: leader, action: fail }
  - sql: SELECT pg_switch_wal()
  - waitForLog: archive command failed
  - { fault: wipe, target: leader, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  timeline: '+1'
  archive: { missed: 0 }
