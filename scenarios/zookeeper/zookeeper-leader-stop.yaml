# yaml-language-server: $schema=../schema.json
name: zookeeper-leader-stop
title: The leader of two nodes on ZooKeeper is shut down
act: >
  Nothing: the replica takes over. Start the old leader after its maintenance: until it streams (`patronictl list`),
  only one node has the current data.
description: >
  Two nodes with synchronous_mode, ZooKeeper, and HAProxy with one endpoint, port 5432. The leader's container is
  stopped gracefully. Patroni closes its session, and ZooKeeper deletes the leader key with it; the replica is
  promoted with every acknowledged row. The old leader comes back as a replica.
reference: patroni/ha.py, patroni#2067
tags: [leader, failover, sync, zookeeper]
stack: { topology: zookeeper, profile: fast, replication: sync }
steps:
  - fault: stop
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
