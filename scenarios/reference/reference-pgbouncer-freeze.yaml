# yaml-language-server: $schema=../schema.json
name: reference-pgbouncer-freeze
title: PgBouncer freezes on the leader
act: >
  If a signal stopped PgBouncer, {do:resume-process}. Monitor PgBouncer with a real login and query: a frozen process
  still passes a check of its port.
description: >
  PgBouncer on the leader's host freezes; PostgreSQL and Patroni are healthy. HAProxy's check asks Patroni on port
  8008, which says that this node is the leader, and so sends every session to a pooler that does not answer.
reference: HAProxy's check does not see PgBouncer
tags: [leader, pooler, reference]
hazard: >
  HAProxy's check of port 8008 does not see PgBouncer: writes are down for as long as PgBouncer is, on a healthy cluster.
stack: { topology: reference, profile: reference }
steps:
  - fault: process
    target: leader
    process: pgbouncer
    signal: stop
    hold: 25s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 20s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
