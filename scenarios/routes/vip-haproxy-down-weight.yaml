# yaml-language-server: $schema=../schema.json
name: vip-haproxy-down-weight
title: HAProxy is down, and the virtual IP moves to the other host
act: >
  Nothing while the virtual IP moves. Start HAProxy again; the virtual IP then moves back to that HAProxy's host.
description: >
  As vip-haproxy-down, with a weight of 20: a host without HAProxy has priority 100, and the other one 110. The
  outage is that of one interval of the check, and of the time in which the other host waits for an advertisement
  with a higher priority than its own.
reference: keepalived.conf(5) weight
tags: [proxy, vip]
stack: { topology: routes, profile: fast, settings: { keepalivedWeight: 20 }, routes: [keepalived-vip] }
steps:
  - fault: process
    target: vip-holder
    process: haproxy
    signal: keep-down
    hold: 15s
  - heal: all
  - wait: 10s
expect:
  leader: stays
  writeOutage: '< 11s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
