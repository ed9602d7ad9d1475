# yaml-language-server: $schema=../schema.json
name: zookeeper-quorum-loss
title: ZooKeeper loses its quorum
act: >
  Restart one of the failed ZooKeeper servers with its existing data. Leave PostgreSQL alone: it is read-only until
  ZooKeeper has a quorum, and then Patroni promotes a node by itself.
description: >
  Two of three ZooKeeper servers are killed. The third closes all connections, so the leader cannot read the
  cluster's keys and has to demote itself: no node takes writes, reads go on, and when ZooKeeper is back a node has
  to become the primary again without losing writes. A Patroni of 2021 left its primary writable (patroni#1981).
  Observed for 30 s.
reference: patroni#1981
tags: [dcs, read-only, zookeeper]
stack: { topology: zookeeper, profile: fast, replication: sync }
steps:
  - fault: kill
    target: dcs-majority
    hold: 30s
  - heal: all
expect:
  leader: any
  # Held for 30 s, of which the leader may go on for its ttl, 20 s; it demoted itself after 4 s.
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
