# yaml-language-server: $schema=../schema.json
name: pgbouncer-postmaster-kill
title: PostgreSQL crashes behind PgBouncer
act: >
  Nothing: PostgreSQL is back within seconds, and PgBouncer after server_login_retry. `RECONNECT` on its console does
  not shorten that wait.
description: >
  As postmaster-kill, with a PgBouncer in front of each PostgreSQL and its default server_login_retry of 15 s.
  PgBouncer fails to connect once while PostgreSQL restarts, does not retry for 15 s, and refuses every client
  meanwhile.
reference: pgbouncer#872
tags: [pgbouncer, leader, process, routes]
hazard: >
  A crash of PostgreSQL that takes 2 s without PgBouncer takes 15 s with it. `server_login_retry = 1` closes
  the gap.
stack: { topology: routes, profile: fast, routes: [haproxy-pgbouncer], settings: { pgbouncerServerLoginRetry: 15 } }
steps:
  - fault: process
    target: leader
    process: postmaster
    signal: kill
    hold: 25s
expect:
  leader: stays
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
