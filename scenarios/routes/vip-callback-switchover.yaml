# yaml-language-server: $schema=../schema.json
name: vip-callback-switchover
title: A planned switchover with a virtual IP that Patroni's callback moves
act: >
  Nothing: it is planned.
description: >
  The callback of the old leader removes the virtual IP, that of the new one adds it and announces it by gratuitous
  ARP. Clients are on the stack's network, so that they know the MAC of the old leader until then.
reference: Patroni's docs/rest_api.rst
tags: [operations, failover, vip]
stack: { topology: routes, profile: fast, routes: [patroni-callback] }
steps:
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: 5s
expect:
  leader: changes
  writeOutage: '< 6s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
