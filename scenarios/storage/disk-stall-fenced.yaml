# yaml-language-server: $schema=../schema.json
name: disk-stall-fenced
title: The leader's disk hangs, and the node is powered off
act: >
  Make your monitoring send test writes. When they fail because the disk hangs, {do:power-off-leader}.
description: >
  The remedy for disk-stall: 5 s into the stall the leader loses power, as by a fencing agent. Its key expires, and the
  synchronous standby takes over with every acknowledged write.
reference: patroni#1331
tags: [leader, disk, power, incident]
stack: { topology: haproxy, profile: fast, replication: sync }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: disk-stall, target: leader, hold: 5s }
  - { fault: power-loss, target: leader, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: '< 35s'
  timeline: '+1'
