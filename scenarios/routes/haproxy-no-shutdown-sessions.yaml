# yaml-language-server: $schema=../schema.json
name: haproxy-no-shutdown-sessions
title: The proxy keeps sessions to a dead leader
act: >
  Restart applications whose sessions hang on the old leader. Then {do:shutdown-sessions}.
description: >
  As leader-network-loss without on-marked-down shutdown-sessions: sessions stay pinned to the silent leader until
  the client gives up by itself. Our writers do so after their own timeout, so the outage stays near the usual one;
  an application without such timeouts hangs until timeout server.
reference: autobase#1562
tags: [proxy, network, failover]
stack: { topology: haproxy, profile: fast, settings: { haproxyOnMarkedDown: '' } }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
