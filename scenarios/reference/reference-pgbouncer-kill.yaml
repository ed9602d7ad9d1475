# yaml-language-server: $schema=../schema.json
name: reference-pgbouncer-kill
title: PgBouncer dies on the leader, two nodes
act: >
  Nothing: its supervisor starts PgBouncer again, and clients reconnect. Check that PgBouncer's systemd unit has
  `Restart=on-failure`, so that PgBouncer is restarted automatically.
description: >
  Each database host has a PgBouncer. That of the leader gets SIGKILL. HAProxy's check asks Patroni, not PgBouncer, so
  it goes on sending clients there: they are refused until PgBouncer is back.
reference: HAProxy's check does not see PgBouncer
tags: [pgbouncer, process, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: process
    target: leader
    process: pgbouncer
    signal: kill
    hold: 5s
expect:
  leader: stays
  writeOutage: '< 3s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
