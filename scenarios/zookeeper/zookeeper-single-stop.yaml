# yaml-language-server: $schema=../schema.json
name: zookeeper-single-stop
title: The only ZooKeeper is shut down
act: >
  Start ZooKeeper again with its existing data. Leave PostgreSQL alone: both nodes are read-only until ZooKeeper is
  back, and then Patroni promotes one by itself.
description: >
  The cluster has one ZooKeeper, so any restart of it is a loss of the DCS. The leader cannot read the cluster's
  keys and has to demote itself: no node takes writes, reads go on. ZooKeeper comes back with its data, and a node
  becomes the primary again without losing writes. Three servers would survive the loss of one. Observed for 30 s.
reference: Patroni's docs/faq.rst
tags: [dcs, read-only, zookeeper-single]
stack: { topology: zookeeper-single, profile: fast, replication: sync }
steps:
  - fault: stop
    target: all-dcs
    hold: 30s
  - heal: all
expect:
  leader: any
  # Held for 30 s, of which the leader may go on for its ttl, 20 s.
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
