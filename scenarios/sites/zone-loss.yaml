# yaml-language-server: $schema=../schema.json
name: zone-loss
title: A zone with the leader and an etcd member is cut off, and comes back
act: >
  Nothing while it fails over. Repair the network; the old leader rejoins by itself.
description: >
  The leader and etcd's leader are cut off from the rest together. Another node is promoted. When the zone is back,
  its etcd member serves stale data for a moment. The new leader must not act on that data.
reference: patroni#3314
tags: [leader, network, dcs, failover, published]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: dcs-leader
    from: everyone
  - fault: partition
    target: leader
    from: everyone
    hold: until-failover
  - wait: 15s
  - heal: all
  - wait: 20s
expect:
  leader: changes
  # The new leader of etcd lets all leases begin anew: up to 3 s more than ttl.
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
