# yaml-language-server: $schema=../schema.json
name: etcd-leader-freeze
title: The leader demotes itself when etcd's leader freezes for two seconds
description: >
  A snapshot of a virtual machine freezes etcd's leader for 2 s, and etcd elects another. If that member was just
  renewing Patroni's lease, it answers with an error that Patroni did not retry, though it had seconds left. Patroni talks
  to etcd's leader one time in three, so there are twelve freezes.
reference: patroni#3407, fixed by patroni#3595 (4.0.9, 4.1.3)
tags: [track-record]
bug: etcd-leader-freeze
stack: { settings: { retryTimeout: 9 } }
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: pause, target: dcs-leader, hold: 2s }
  - heal: all
  - wait: 4s
rounds: 12
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
