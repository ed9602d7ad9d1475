# yaml-language-server: $schema=../schema.json
name: leader-and-etcd-leader-kill
title: The leader and the etcd leader die together
act: >
  Nothing while it fails over, some seconds after ttl. After the failover, first bring the etcd member back, then check
  that the old PostgreSQL leader streams again (`patronictl list`).
description: >
  The host that runs both is lost. Where etcd has hosts of its own, two hosts are. The new etcd leader renews all leases
  when it takes over. So ttl counts from the election there, not from the last renewal.
reference: etcd server/lease/lessor.go
tags: [leader, dcs, failover, acceptance]
acceptance:
  needs: [replica, small-dcs]
  decides: [rto]
  order: 160
  hits: the leader's host and the DCS's leader
  onlyOnCopy: It kills two hosts at once, and takes the majority of the DCS.
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: dcs-leader
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
