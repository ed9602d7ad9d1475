# yaml-language-server: $schema=../schema.json
name: zookeeper-single-leader-stop
title: The leader of two nodes on one ZooKeeper is shut down
act: >
  Nothing: the replica takes over. Start the old leader after its maintenance: until it streams (`patronictl list`),
  only one node has the current data.
description: >
  Rows are inserted through HAProxy's port 5432, and an INSERT on the replica is refused. The leader's container is
  stopped; HAProxy marks the other node UP, which is no longer in recovery, takes inserts and has every row written
  before. The old leader is started again: it comes back in recovery, as a replica that refuses writes.
reference: patroni/ha.py, patroni#2067
tags: [leader, failover, sync, zookeeper-single]
stack: { topology: zookeeper-single, profile: fast, replication: sync }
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
  readOnly: replicas
  rejoin: { means: restart, within: 60s }
