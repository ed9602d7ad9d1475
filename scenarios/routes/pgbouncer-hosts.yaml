# yaml-language-server: $schema=../schema.json
name: pgbouncer-hosts
title: PgBouncer with a list of all nodes sends writers to replicas
act: >
  PgBouncer cannot tell which node is the primary. {Do:pgbouncer-one-host}.
description: >
  No fault at all. One [databases] entry names all nodes. PgBouncer takes them in turn, so that two of three new
  server connections go to a replica, and a writer that gets one fails with SQLSTATE 25006.
reference: pgbouncer#187
tags: [pgbouncer, hazard, routes]
hazard: >
  Writers land on replicas. The entry `host=127.0.0.1` behind a proxy that asks Patroni closes it. PgBouncer alone has no
  setting for it: `load_balance_hosts` changes the order of the hosts, and does not ask which node leads.
stack: { topology: routes, profile: fast, routes: [pgbouncer-hosts] }
steps:
  - wait: 10s
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: '> 10'
  timeline: same
