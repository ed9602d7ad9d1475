# yaml-language-server: $schema=../schema.json
name: reference-haproxy-kill
title: The proxy with the virtual IP dies, and the other one takes over
act: >
  Nothing at once: the virtual IP moves to the other proxy. Start the dead proxy soon, and expect a second, short
  interruption when it takes the virtual IP back.
description: >
  Two HAProxies share a virtual IP through keepalived. The host with the virtual IP is killed; keepalived on the
  other one takes it after 3 × advert_int 2 s without an advertisement, and sessions reconnect. When the first one
  is back, it has the higher priority and takes the virtual IP again, with a HAProxy that has checked no server yet.
reference: keepalived.conf(5)
tags: [proxy, vip, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: kill
    target: active-haproxy
    hold: 20s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 15s'
  lostWrites: 0
  staleWrites: 0
  # A HAProxy that starts takes every server for UP until it has checked it: docs/reference/findings.md#haproxy-start.
  misroutes: '< 100'
  timeline: same
