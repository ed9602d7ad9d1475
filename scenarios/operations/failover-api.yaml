# yaml-language-server: $schema=../schema.json
name: failover-api
title: A manual failover through the REST API
act: >
  Nothing: it is planned. Afterwards check that the old leader streams (`patronictl list`); if the leader is healthy,
  prefer a switchover to a manual failover.
description: >
  POST /failover with a candidate, while the leader is healthy: as a switchover.
reference: Patroni's docs/rest_api.rst
tags: [operations, failover]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: operation
    target: leader
    operation: failover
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
