# yaml-language-server: $schema=../schema.json
name: etcd-member-isolated
title: The leader demotes itself because one etcd member is cut off from the others
description: >
  One member of etcd after another loses the other two, and Patroni still reaches it. It answers that etcd has no leader.
  Patroni asked the same member again until retry_timeout was up, though two others could have answered. etcd takes 7 s to
  say so: with a retry_timeout of less than 21 s, Patroni gives up before, and asks another one.
  trixie (4.0.7) has that fix, and fails by patroni#3407.
reference: patroni#3335, fixed by patroni#3338 (4.0.6)
tags: [track-record]
bug: etcd-member-isolated
stack: { settings: { ttl: 60, retryTimeout: 25 } }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
# Dropped packets would keep the members apart for long after the heal, and the next cut would take the quorum away.
steps:
  - { fault: partition, target: etcd1, from: all-dcs, action: reset, id: first, hold: 35s }
  - heal: first
  - wait: 10s
  - { fault: partition, target: etcd2, from: all-dcs, action: reset, id: second, hold: 35s }
  - heal: second
  - wait: 10s
  - { fault: partition, target: etcd3, from: all-dcs, action: reset, hold: 35s }
  - heal: all
  - wait: 15s
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
