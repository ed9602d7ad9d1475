# yaml-language-server: $schema=../schema.json
name: disk-stall
title: The leader's disk hangs
act: >
  Patroni does not fail over by itself, so make your monitoring send test writes. When they fail because the disk
  hangs, {do:power-off-leader}.
description: >
  Every write to the leader's disk hangs. Patroni writes nothing there in a quiet cycle, so it renews the leader key
  and feeds the watchdog. Observed for 30 s, which is more than ttl.
reference: patroni#1331
tags: [leader, disk, hazard, incident, acceptance]
acceptance:
  order: 180
  hits: the leader's disk
  onlyOnCopy: It makes a disk hang.
  onlyByName: >-
    No setting survives it, since Patroni goes on renewing its key. Alert on commits that hang, and power the host off.
hazard: >
  Commits hang for as long as the disk does, and no replica takes over. A watchdog does not close this gap.
stack: { topology: haproxy, profile: fast, watchdog: true }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: disk-stall, target: leader, hold: 30s }
  - heal: all
expect:
  leader: stays
  writeOutage: '> 28s'
  timeline: same
