# yaml-language-server: $schema=../schema.json
name: async-loss
title: 'Planted bug: acknowledged writes die with the leader'
description: >
  Asynchronous replication, and a maximum_lag_on_failover so large that any replica may be promoted. The replicas are cut
  off from the leader (not from etcd, so none is promoted yet) while it goes on acknowledging writes, then it is killed.
  Those writes are gone. The run has to fail, and has to count them exactly.
reference: a planted bug
tags: [planted]
stack:
  topology: haproxy
  profile: fast
  settings: { maximumLagOnFailover: 1GB }
steps:
  - fault: partition
    target: all-replicas
    from: leader
    hold: 3s
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
