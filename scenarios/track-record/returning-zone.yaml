# yaml-language-server: $schema=../schema.json
name: returning-zone
title: A new leader demotes itself when the zone of the old one comes back
description: >
  The leader and etcd's leader are cut off from the rest together, and another node is promoted. When they are back,
  the returning etcd member serves stale data for a moment. Patroni acts on it and stops a healthy leader: writes
  are down a second time, and a new timeline begins.
reference: patroni#3314
tags: [track-record]
bug: returning-zone
stack: { topology: haproxy, profile: fast }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: partition, target: dcs-leader, from: everyone }
  - { fault: partition, target: leader, from: everyone, hold: until-failover }
  - wait: 15s
  - heal: all
  - wait: 15s
expect:
  leader: changes
  writeOutage: any
  lostWrites: '>= 0'
  staleWrites: '>= 0'
  timeline: '+1'
