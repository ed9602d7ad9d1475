# yaml-language-server: $schema=../schema.json
name: zookeeper-leader-kill
title: The leader dies in a cluster on ZooKeeper
act: >
  Nothing while it fails over. Start the old leader soon: until it streams again (`patronictl list`), only one of the
  two nodes has the current data.
description: >
  Two nodes with synchronous_mode on three ZooKeeper servers. The leader's container is killed (SIGKILL). Its key is
  an ephemeral node: ZooKeeper deletes it with the session, whose timeout is ttl, at its next tick. No acknowledged
  write may be lost.
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, sync, zookeeper]
stack: { topology: zookeeper, profile: fast, replication: sync }
steps:
  - fault: kill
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
  rejoin: { means: any, within: 60s }
