# yaml-language-server: $schema=../schema.json
name: reference-switchover
title: A planned switchover behind PgBouncer
act: >
  Nothing: it is planned. Afterwards check that the old leader streams (`patronictl list`), and that no client gets
  `cannot execute … in a read-only transaction`.
description: >
  POST /switchover with a PgBouncer on each database host, which connects to the PostgreSQL beside it. Sessions of
  the old leader's PgBouncer would stay on a read-only server (pgbouncer#1311); HAProxy ends them when it marks that
  node down (on-marked-down shutdown-sessions), and new ones go to the new leader's PgBouncer.
reference: Patroni's docs/rest_api.rst, pgbouncer#1311
tags: [operations, failover, sync, pooler, reference]
stack: { topology: reference, profile: reference }
steps:
  # A new leader names its synchronous standby in a later HA cycle; until then Patroni refuses (412).
  - wait: until-recovered
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: 10s
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
