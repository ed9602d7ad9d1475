# yaml-language-server: $schema=../schema.json
name: reference-pgbouncer-both-hosts
title: PgBouncer lists both nodes in one database entry
act: >
  PgBouncer can forward a session to the replica, although HAProxy sent it to the leader's host.
  {Do:pgbouncer-one-host}.
description: >
  PgBouncer's entry names both nodes: `* = host=NODE1,NODE2 port=5432`. PgBouncer takes the hosts in turn, so that of
  the sessions that HAProxy sends to the leader's PgBouncer every second one ends at the replica, which refuses writes
  with 25006. Nothing is broken in this run.
reference: pgbouncer#187
tags: [pooler, reference]
hazard: >
  With both hosts in one entry, half of all new write sessions land on the replica, all the time.
stack: { topology: reference, profile: reference, settings: { pgbouncerHost: 'patroni1,patroni2' } }
steps:
  - wait: 10s
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: '> 5'
  timeline: same
