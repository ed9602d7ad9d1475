# yaml-language-server: $schema=../schema.json
name: clients-frozen-leader
title: Pools hang on a frozen leader until HAProxy's timeout
act: >
  Restart the applications that hang. Then use the recipe for your driver
  (docs/reference/drivers.md#recommended-settings), and {do:shutdown-sessions}.
description: >
  The leader is frozen for 70 s behind an HAProxy with `timeout server 60s` that keeps the sessions of a server that is
  down. Every connection of a pool waits for an answer, so none is opened to the new leader.
reference: patroni#421
hazard: >
  node-postgres and psycopg at their defaults wait for `timeout server`. clients-shutdown-sessions shows the
  remedy in HAProxy.
tags: [drivers, leader, failover, hazard, application]
stack:
  settings:
    haproxyOnMarkedDown: ''
    haproxyTimeoutClient: 60s
    haproxyTimeoutServer: 60s
    haproxyInter: 3s
    haproxyFastinter: 3s
    haproxyDowninter: 3s
    haproxyFall: 3
load: { writesPerSecond: 20, readsPerSecond: 10 }
clients: all
steps:
  - { fault: pause, target: leader, hold: 70s }
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  # What a thawed leader acknowledges is the subject of leader-pause.
  staleWrites: '>= 0'
  clients:
    node-postgres-defaults: { outage: '> 55s' }
    psycopg-defaults: { outage: '> 55s' }
    node-postgres-recommended: { excess: '< 10s' }
    psycopg-recommended: { excess: '< 10s' }
    pgjdbc-recommended: { excess: '< 10s' }
