# yaml-language-server: $schema=../schema.json
name: reference-haproxy-down
title: HAProxy is down, and the virtual IP stays on its host
act: >
  Start HAProxy again. So that the virtual IP leaves a dead HAProxy next time, {do:keepalived-weight}.
description: >
  Two HAProxies share a virtual IP through keepalived. HAProxy is killed and stays down, and keepalived beside it
  keeps running. The process check has a weight of 2, and the priorities differ by 10, so the virtual IP never
  moves.
reference: keepalived.conf(5) weight
tags: [proxy, vip, reference]
hazard: >
  Clients are refused for as long as HAProxy is down, though another proxy is ready. A weight above 10 closes this
  (vip-haproxy-down-weight).
stack: { topology: reference, profile: reference }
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
