# yaml-language-server: $schema=../schema.json
name: disk-stall-patroni-hangs
title: Patroni itself hangs on the leader's disk
act: >
  If the leader key has expired but the replicas log "Primary is still alive", {do:power-off-leader}. Afterwards
  {do:watchdog}.
description: >
  The leader's disk hangs, and a changed parameter makes Patroni write postgresql.conf. Its HA loop hangs, and the key
  expires. Its REST API still answers as a primary, so no replica promotes.
  This stalls a write, whereas the incident was probably a read.
reference: patroni#2388
tags: [leader, disk, hazard, incident]
hazard: >
  The cluster has no leader for as long as the disk hangs. A watchdog closes this gap: see disk-stall-watchdog.
stack: { topology: haproxy, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: disk-stall, target: leader }
  # `configure` would wait for the leader to apply it.
  - { exec: patronictl edit-config --force --pg work_mem=8MB, target: any-replica }
  - { waitForLog: is still alive }
  - wait: 15s
  - heal: all
expect:
  leader: any
  writeOutage: '> 33s'
