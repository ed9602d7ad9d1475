# yaml-language-server: $schema=../schema.json
name: reference-keepalived-kill
title: keepalived dies beside the proxy with the virtual IP
act: >
  Nothing: the other keepalived takes over the virtual IP. Start keepalived again; the virtual IP then moves back to
  that host.
description: >
  Two HAProxies share a virtual IP through keepalived. SIGKILL of keepalived on the host with the virtual IP, and it
  stays down; HAProxy there goes on. keepalived's child process ends with it, removes the virtual IP and notifies
  the other host (docs/reference/findings.md#keepalived-weight).
reference: keepalived.conf(5)
tags: [proxy, vip, reference]
stack: { topology: reference, profile: reference }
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
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
