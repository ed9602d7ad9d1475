# yaml-language-server: $schema=../schema.json
name: reference-patroni-kill
title: Patroni dies and is restarted, two nodes
act: >
  Nothing: its supervisor starts Patroni again, and PostgreSQL goes on. After Patroni has restarted, look in its log to
  find out why it died.
description: >
  SIGKILL of Patroni on the leader; its supervisor starts it again at once, as systemd does. PostgreSQL goes on, and
  the same node stays the leader on the same timeline. Clients notice all the same where HAProxy marks the leader
  down: its REST API is down, and then answers 503 until the first HA cycle is over.
reference: a restart of Patroni within ttl causes no failover
tags: [leader, process, sync, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: process
    target: leader
    process: patroni
    signal: kill
    hold: 20s
expect:
  leader: stays
  writeOutage: '< 15s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
