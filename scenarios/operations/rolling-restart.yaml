# yaml-language-server: $schema=../schema.json
name: rolling-restart
title: PostgreSQL restarted everywhere
act: >
  Nothing: it is planned. Restart the replicas first, wait until they stream (`patronictl list`), and restart the leader
  last: its restart interrupts writes for seconds.
description: >
  POST /restart to the replicas, then to the leader: no failover and a short outage.
reference: Patroni's docs/rest_api.rst
tags: [operations]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: operation
    target: all-replicas
    operation: restart
    hold: 5s
  - fault: operation
    target: leader
    operation: restart
    hold: 5s
expect:
  leader: stays
  writeOutage: '< 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
