# yaml-language-server: $schema=../schema.json
name: switchover
title: A planned switchover
act: >
  Nothing: it is planned. Switch over while no long transaction is open, and check that the old leader streams
  afterwards (`patronictl list`).
description: >
  POST /switchover to the leader. It has to be short, lose nothing, and the old leader follows without
  pg_rewind.
reference: Patroni's docs/rest_api.rst
tags: [operations, failover, acceptance, application]
acceptance:
  needs: [replica]
  decides: [rto]
  order: 70
  hits: the leader
stack: { topology: haproxy, profile: fast }
steps:
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: 5s
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
