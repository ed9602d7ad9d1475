# yaml-language-server: $schema=../schema.json
name: patroni-kill
title: Patroni dies and is restarted
act: >
  Nothing: its supervisor starts Patroni again, and PostgreSQL goes on. After Patroni has restarted, look in its log to
  find out why it died.
description: >
  SIGKILL of Patroni on the leader; its supervisor starts it again at once, as systemd does. PostgreSQL goes on:
  no failover, the same timeline.
reference: a restart of Patroni within ttl causes no failover
tags: [core, leader, process, acceptance]
acceptance:
  decides: [rto, rpo, one-primary]
  order: 110
  hits: the leader's Patroni
stack: { topology: haproxy, profile: fast }
steps:
  - fault: process
    target: leader
    process: patroni
    signal: kill
    hold: 15s
expect:
  leader: stays
  writeOutage: '< 10s'
  readOutage: '< 3s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: replicas
  timeline: same
