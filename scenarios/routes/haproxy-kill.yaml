# yaml-language-server: $schema=../schema.json
name: haproxy-kill
title: The proxy dies
act: >
  Start HAProxy again, and leave the database alone. If it is your only proxy, add a second one.
description: >
  The HAProxy that the clients use is killed and started again: the database is healthy, but unreachable
  unless they have another proxy. Nothing may fail over.
reference: docs/reference/findings.md#haproxy-start
tags: [proxy, acceptance]
acceptance:
  needs: [haproxy]
  decides: [rto]
  order: 34
  hits: HAProxy
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: active-haproxy
    silent: false # the program dies, and its host lives on
    hold: 10s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 8s'
  lostWrites: 0
  staleWrites: 0
  # A HAProxy that starts takes every server for UP until it has checked it: docs/reference/findings.md#haproxy-start.
  misroutes: '< 100'
  readsOnPrimary: '< 100'
  timeline: same
