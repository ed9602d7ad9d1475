# yaml-language-server: $schema=../schema.json
name: vip-keepalived-kill
title: keepalived dies beside the HAProxy that has the virtual IP
act: >
  Nothing: the other keepalived takes over the virtual IP. Start keepalived again; the virtual IP then moves back to
  that host.
description: >
  SIGKILL of keepalived, which stays down; HAProxy goes on. Its child process ends with it, removes the virtual IP
  and notifies the other host (priority 0), which waits for its skew only (docs/reference/findings.md#keepalived-weight).
reference: keepalived.conf(5)
tags: [proxy, vip]
stack: { topology: routes, profile: fast, routes: [keepalived-vip] }
steps:
  - fault: process
    target: vip-holder
    process: keepalived
    signal: keep-down
    hold: 10s
  - heal: all
  - wait: 10s
expect:
  leader: stays
  writeOutage: '< 4s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
