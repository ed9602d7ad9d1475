# yaml-language-server: $schema=../schema.json
name: pgbouncer-kill
title: PgBouncer dies on the leader
act: >
  Nothing: its supervisor starts PgBouncer again, and clients reconnect. Check that PgBouncer's systemd unit has
  `Restart=on-failure`, so that PgBouncer is restarted automatically.
description: >
  SIGKILL of the PgBouncer beside the leader. HAProxy's check asks Patroni, not PgBouncer, so it goes on sending clients
  there: they are refused until PgBouncer is back. The unit of Debian 12 has no Restart=, so there it stays down, while
  Patroni and HAProxy find the leader healthy.
reference: HAProxy's check does not see PgBouncer
tags: [pgbouncer, process, routes, acceptance]
acceptance:
  needs: [pgbouncer]
  decides: [rto]
  order: 35
  hits: PgBouncer
stack: { topology: routes, profile: fast, routes: [haproxy-pgbouncer] }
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
