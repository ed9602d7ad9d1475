# yaml-language-server: $schema=../schema.json
name: pgbouncer-switchover
title: Clients stay on PgBouncer's read-only server after a switchover
act: >
  {Do:restart-pgbouncer}. Then put HAProxy in front of the PgBouncers.
description: >
  Clients with the list of all PgBouncers and target_session_attrs=read-write, transaction pools. PgBouncer keeps its
  clients when its server becomes a replica, and tells new ones in_hot_standby as its first server had it. So the old
  leader is taken for the leader, and the new one is not, until both PgBouncers are started again
  (docs/reference/findings.md#cached-role).
reference: pgbouncer#1311, pgbouncer#859
tags: [pgbouncer, operations, failover, hazard, routes]
hazard: >
  Writes fail with 25006 until PgBouncer is restarted, on a cluster that is healthy. PgBouncer has no setting for it. A
  proxy in front that asks Patroni, and `on-marked-down shutdown-sessions`, close it: route haproxy-pgbouncer.
stack: { topology: routes, profile: fast, routes: [libpq-pgbouncer], settings: { pgbouncerPoolMode: transaction } }
steps:
  - { fault: operation, target: leader, operation: switchover, hold: 15s }
  - { fault: process, target: old-leader, process: pgbouncer, signal: kill }
  - { fault: process, target: leader, process: pgbouncer, signal: kill, hold: 5s }
expect:
  leader: changes
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: '> 0'
  timeline: '+1'
