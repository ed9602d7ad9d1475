# yaml-language-server: $schema=../schema.json
name: reference-vip-cut
title: The proxies are cut off from each other, and both hold the virtual IP
act: >
  Repair the network between the two proxies. Leave the database alone: although both proxies hold the virtual IP, they
  route to the same leader.
description: >
  The second proxy no longer receives the first one's VRRP advertisements, and takes the virtual IP as well. Clients
  reach the host whose ARP announcement came last, and both proxies route to Patroni's leader: nothing may be lost
  or routed wrongly.
reference: RFC 5798
tags: [proxy, vip, network, reference]
hazard: >
  VRRP has no quorum: two hosts that do not hear each other both have the address. It does little harm here, since
  both proxies ask Patroni for the leader.
stack: { topology: reference, profile: reference }
steps:
  - fault: partition
    target: haproxy2
    from: haproxy1
    hold: 25s
  - heal: all
  # The second proxy gives the address back up to a second later, and its sessions hang until they time out.
  - wait: 10s
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  twoHolders: '> 10s'
  timeline: same
