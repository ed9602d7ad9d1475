# yaml-language-server: $schema=../schema.json
name: vip-haproxy-kill
title: The HAProxy that has the virtual IP dies
act: >
  Nothing: the virtual IP moves, and clients connect again. Bring the dead HAProxy back; the virtual IP then moves back,
  and that move ends every open session.
description: >
  The host with HAProxy and keepalived dies. The other keepalived receives no
  advertisement for 3 × advert_int + skew and takes the virtual IP. Clients are on the stack's network and learn of
  it by gratuitous ARP. The first host is preferred, so the virtual IP goes back to it.
reference: RFC 5798 6.1
tags: [proxy, vip, acceptance]
acceptance:
  needs: [virtual-ip]
  decides: [rto]
  order: 125
  hits: the virtual IP's host
stack: { topology: routes, profile: fast, routes: [keepalived-vip] }
steps:
  - fault: kill
    target: vip-holder
    hold: 10s
  - heal: all
  - wait: 10s
expect:
  leader: stays
  writeOutage: '< 9s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
