# yaml-language-server: $schema=../schema.json
name: switchover-after-failsafe
title: A switchover just after failsafe mode
act: >
  After etcd is back, wait ttl seconds before you switch over or restart the leader. If you have already begun the
  switchover, just wait: a replica takes over by itself.
description: >
  The leader is cut off from etcd for 40 s and goes on in failsafe mode. As soon as it has its key again, a
  switchover begins. The replicas still follow it, since it told them to less than ttl ago, so the cluster has no
  leader until that time has passed.
reference: patroni/ha.py (Failsafe.update_cluster)
hazard: >
  For ttl after failsafe mode, a planned switchover costs as much as the death of the leader. No setting changes that.
tags: [leader, network, dcs, operations, failsafe]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
steps:
  - fault: partition
    target: leader
    from: all-dcs
    hold: 40s
  - heal: all
  - wait: until-recovered
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
expect:
  leader: changes
  writeOutage: '> 12s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
