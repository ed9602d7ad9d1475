# yaml-language-server: $schema=../schema.json
name: archive-gap
title: The leader is lost with WAL that it could not archive
act: >
  Take a backup now: older backups cannot be restored past the WAL that is missing from the archive. Alert on
  failed_count in pg_stat_archiver.
description: >
  archive_command fails for one segment, and then the leader dies with its disk. The replicas have that segment, but
  do not archive it. The cluster recovers and archives again. A restore ends at the gap without an error.
reference: PostgreSQL's manual, Continuous Archiving in Standby
tags: [leader, failover, archive, hazard]
hazard: >
  A restore misses everything after the gap, until the next backup. With archive_mode always the replicas archive the
  segment (archive-gap-always).
stack: { profile: fast, archive: true }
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
  archive: { missed: '>= 1' }
