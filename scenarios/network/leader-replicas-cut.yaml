# yaml-language-server: $schema=../schema.json
name: leader-replicas-cut
title: The leader loses its replicas
act: >
  Repair the network: the leader still takes writes, but no replica receives them. Check the replicas' lag in bytes,
  because `patronictl list` may show `streaming` even during the cut.
description: >
  The leader is cut off from both replicas, and reaches etcd and its clients. No failover, and with asynchronous
  replication no failed write. Observed for 25 s, longer than the ttl.
reference: patroni#1347
tags: [leader, network]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: leader
    from: all-replicas
    hold: 25s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
