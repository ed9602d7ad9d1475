# yaml-language-server: $schema=../schema.json
name: vip-leader-kill
title: The leader dies, with clients on several kinds of virtual IP
act: >
  Nothing while it fails over: clients at a virtual IP of the leader itself are reset and connect again.
description: >
  Four routes to the leader see the same failover: HAProxy, the virtual IP that keepalived moves between two
  HAProxies, a virtual IP that keepalived moves to the leader itself, and one that Patroni's callback moves. The
  clients are on the stack's network, so that the addresses move for them by gratuitous ARP.
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, routes, vip]
stack: { topology: routes, profile: fast, routes: [haproxy, keepalived-vip, keepalived-leader, patroni-callback] }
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
