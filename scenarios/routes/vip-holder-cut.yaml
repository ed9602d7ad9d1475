# yaml-language-server: $schema=../schema.json
name: vip-holder-cut
title: Two hosts have the virtual IP
act: >
  Find the network partition between the two hosts. Meanwhile, each client is served by the host whose ARP answer it
  received last.
description: >
  The network between the two keepalived is cut, and both go on: each misses the other's advertisements, and holds
  the virtual IP. VRRP has no quorum. The impact is small here, since both HAProxies route to the same leader:
  sessions are reset when the virtual IP changes its MAC, and writes are down for less than a second. That takes
  `higher_prio_send_advert`. Without it, clients may go on sending to the host that gave the virtual IP up at the
  heal, for about 8 s (docs/reference/findings.md#healed-vrrp-cut).
reference: RFC 5798
tags: [proxy, network, vip]
hazard: >
  VRRP cannot tell a dead peer from a cut network. No setting of keepalived closes this; a second way for the
  advertisements makes it less likely.
stack: { topology: routes, profile: fast, routes: [keepalived-vip], settings: { keepalivedAnswersHigher: true } }
steps:
  - fault: partition
    target: vip-holder
    from: vip-standby
    hold: 15s
  - heal: all
  - wait: 5s
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  twoHolders: '> 5s'
