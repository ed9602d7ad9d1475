# yaml-language-server: $schema=../schema.json
name: leader-etcd-cut
title: The leader loses etcd
act: >
  Nothing while it fails over. After the failover, repair the network between the old leader and etcd, and check that
  the old leader streams again (`patronictl list`).
description: >
  The leader is cut off from etcd only; clients and replicas still reach it. Without failsafe mode it has to
  demote itself before its key expires, and a replica is promoted.
reference: patroni/ha.py
tags: [leader, network, dcs, failover, acceptance]
acceptance:
  needs: [replica, dcs]
  order: 114
  hits: leader's link to the DCS
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: leader
    from: all-dcs
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
