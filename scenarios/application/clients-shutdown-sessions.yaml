# yaml-language-server: $schema=../schema.json
name: clients-shutdown-sessions
title: HAProxy frees the pools that hang on a frozen leader
act: Nothing. If an application stays down after the failover, shorten its pool's delay between connection attempts.
description: >
  As clients-frozen-leader, but with `on-marked-down shutdown-sessions`. HAProxy ends the sessions, so drivers at
  their defaults come back without a timeout. Any remaining delay is the back-off of their pools.
reference: patroni#421
tags: [drivers, leader, failover]
stack:
  settings:
    haproxyOnMarkedDown: shutdown-sessions
    haproxyTimeoutClient: 60s
    haproxyTimeoutServer: 60s
    haproxyInter: 3s
    haproxyFastinter: 3s
    haproxyDowninter: 3s
    haproxyFall: 3
load: { writesPerSecond: 20, readsPerSecond: 10 }
clients: all
steps:
  - { fault: pause, target: leader, hold: 50s }
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  # What a thawed leader acknowledges is the subject of leader-pause.
  staleWrites: '>= 0'
  clients:
    all: { outage: '< 50s' }
    node-postgres-defaults: { excess: '< 10s' }
    node-postgres-recommended: { excess: '< 10s' }
    psycopg-recommended: { excess: '< 10s' }
    pgjdbc-recommended: { excess: '< 10s' }
