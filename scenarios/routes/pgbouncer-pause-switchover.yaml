# yaml-language-server: $schema=../schema.json
name: pgbouncer-pause-switchover
title: A planned switchover while PgBouncer is paused
act: >
  Nothing: it is planned. To spare clients any error, {do:pause-pgbouncer}.
description: >
  PgBouncer in front of HAProxy, with transaction pools. PAUSE lets each transaction finish and closes the connections
  to the server; statements that come meanwhile wait. No client sees an error, only one slow statement. In session mode
  PAUSE would wait until every client has left.
reference: autobase#301, cloudnative-pg#9873
tags: [pgbouncer, operations, failover, routes]
stack: { topology: routes, profile: fast, routes: [pgbouncer-haproxy], settings: { pgbouncerPoolMode: transaction } }
steps:
  - { fault: pgbouncer-pause, target: pgbouncer-haproxy, id: paused }
  - { fault: operation, target: leader, operation: switchover }
  # The pause ends once HAProxy has followed, since the clients wait for no more than 5 s.
  - { waitForLog: { matches: 'postgres_rw/\S+ is UP' }, target: haproxy }
  - { waitForLog: { matches: 'postgres_rw/\S+ is DOWN' }, target: haproxy }
  - heal: paused
  - wait: 5s
expect:
  leader: changes
  writeOutage: '< 8s'
  failedWrites: 0
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
