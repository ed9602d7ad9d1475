# yaml-language-server: $schema=../schema.json
name: vip-haproxy-down
title: HAProxy is down, and the virtual IP stays on its host
act: >
  Start HAProxy again. So that the virtual IP leaves a dead HAProxy next time, {do:keepalived-weight}.
description: >
  HAProxy is killed and stays down, and keepalived beside it keeps running. A successful process check adds 2 to
  priorities of 100 and 90: without it the host still has 100, and the other one 92. So the virtual IP never moves,
  and clients are refused for as long as HAProxy is down.
reference: keepalived.conf(5) weight
tags: [proxy, vip, acceptance]
acceptance:
  needs: [virtual-ip, haproxy]
  decides: [rto]
  order: 36
  hits: the virtual IP's proxy
hazard: >
  With weight 2 the check of HAProxy changes nothing: the priorities differ by 10. A weight above 10 closes this
  (vip-haproxy-down-weight).
stack: { topology: routes, profile: fast, routes: [keepalived-vip] }
steps:
  - fault: process
    target: vip-holder
    process: haproxy
    signal: keep-down
    hold: 15s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 14s'
  lostWrites: 0
  staleWrites: 0
  # A HAProxy that starts takes every server for UP until it has checked it: docs/reference/findings.md#haproxy-start.
  misroutes: '< 100'
  readsOnPrimary: '< 100'
  timeline: same
