# yaml-language-server: $schema=../schema.json
name: vip-manager-leader-kill
title: The leader dies, and vip-manager moves the virtual IP
act: >
  Nothing while it fails over: clients at the virtual IP are reset and connect again.
description: >
  As consul-leader-kill, on two routes at once: HAProxy, and a virtual IP that vip-manager gives to the node whose
  name is in the leader key. It follows the key and not the promotion, and checks the key every second.
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, consul, routes, vip]
stack: { topology: consul, profile: fast, routes: [haproxy, vip-manager] }
steps:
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
  rejoin: { means: any, within: 60s }
