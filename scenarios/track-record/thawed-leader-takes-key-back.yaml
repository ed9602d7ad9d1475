# yaml-language-server: $schema=../schema.json
name: thawed-leader-takes-key-back
title: A frozen Patroni takes the leader key back from the new leader
description: >
  Patroni freezes on the leader for longer than ttl, and a replica is promoted. Thawed, the old one finds its lease
  gone, makes a new one and overwrites the leader key, because its cached view of etcd still has its own name in it.
  The new leader is then demoted and rewound, with all that it had acknowledged. The cut from etcd keeps that view
  stale for long enough: TCP retransmits what was lost about 51 s after the cut began, while new requests work at
  once.
reference: patroni#2779, fixed by patroni#2689 and patroni#2693 (3.0.3)
tags: [track-record]
bug: thawed-leader-takes-key-back
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: process, target: leader, process: patroni, signal: stop, id: freeze }
  - { fault: partition, target: old-leader, from: all-dcs, id: cut, hold: until-failover }
  - wait: 5s
  - heal: cut
  - heal: freeze
  - wait: 15s
expect:
  leader: changes
  writeOutage: any
  lostWrites: { async: bounded }
  # A frozen Patroni cannot demote its PostgreSQL: that is the hazard of patroni-freeze, in every version.
  staleWrites: '>= 0'
  timeline: '+1'
