# yaml-language-server: $schema=../schema.json
name: diverged-member-blocks-election
title: With check_timeline, a former leader that is ahead keeps everybody from being promoted
description: >
  The leader is cut off, writes more WAL than its successor ever does, and dies. It returns just after that successor has
  died, so it cannot be rewound. check_timeline rules it out, because it is on the old timeline. The third node is on
  the new timeline, but used to give way to any member with more WAL, so the cluster stayed without a leader.
reference: fixed in Patroni 4.1.6
tags: [track-record]
bug: { numbers: [], presentIn: 4.1.5, absentIn: 4.1.6, fails: [write-outage] }
stack: { patroni: { check_timeline: true } }
load: { writesPerSecond: 20, readsPerSecond: 10, writers: 4, readers: 2 }
steps:
  - { id: cut, fault: partition, target: leader }
  - { sql: SELECT pg_switch_wal(); SELECT txid_current(), target: { step: cut } }
  - { id: first, fault: kill, silent: false, target: { step: cut }, hold: until-failover }
  - heal: cut
  - wait: 5s
  - { fault: kill, silent: false, target: leader }
  - heal: first
  - wait: 40s
  - heal: all
expect:
  leader: any
  writeOutage: '< 35s'
  lostWrites: { async: bounded }
