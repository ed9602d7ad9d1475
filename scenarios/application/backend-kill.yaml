# yaml-language-server: $schema=../schema.json
name: backend-kill
title: A PostgreSQL process is killed on the leader
act: >
  Nothing: PostgreSQL recovers by itself within seconds. After PostgreSQL has recovered, find out what killed the
  process, starting with the OOM killer's messages in `dmesg`.
description: >
  The walwriter is killed, as by the kernel's OOM killer. PostgreSQL ends all sessions, recovers and takes writes again;
  Patroni must not fail over.
reference: Patroni's features/recovery.feature
tags: [leader, postgresql]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: process
    target: leader
    process: walwriter
    signal: kill
    hold: 10s
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
