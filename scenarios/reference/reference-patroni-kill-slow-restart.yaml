# yaml-language-server: $schema=../schema.json
name: reference-patroni-kill-slow-restart
title: Patroni dies and is restarted after 5 s, two nodes
act: >
  Nothing: Patroni comes back, and PostgreSQL goes on. HAProxy marks the leader down meanwhile, so check how long the
  supervisor waits before a restart (`RestartSec` in systemd).
description: >
  Patroni is killed on the leader, and its supervisor waits for 5 s. HAProxy's checks of port 8008 fail for longer than
  `fall 3` allows, so it ends the sessions of a healthy leader, and needs four good checks to take it again.
reference: a restart of Patroni within ttl causes no failover
tags: [leader, process, sync, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: process
    target: leader
    process: patroni
    signal: keep-down
    hold: 5s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 15s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
