# yaml-language-server: $schema=../schema.json
name: vip-callback-without-arp
title: A callback moves the virtual IP without a gratuitous ARP
act: >
  Clients reach the new leader only when their ARP entry has expired. To prevent that wait, {do:announce-virtual-ip}.
description: >
  As vip-callback-switchover, without the gratuitous ARP: a client goes on sending to the MAC of the old leader,
  which drops that, until its ARP cache entry expires and it asks again (docs/reference/findings.md#missing-arp).
reference: arp(7)
tags: [operations, failover, vip]
hazard: >
  Linux announces no address that is added by `ip address add`. The script has to send a gratuitous ARP itself.
stack: { topology: routes, profile: fast, settings: { callbackGratuitousArp: false }, routes: [patroni-callback] }
steps:
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: 5s
expect:
  leader: changes
  writeOutage: '> 6s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
