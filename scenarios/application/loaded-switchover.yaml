# yaml-language-server: $schema=../schema.json
name: loaded-switchover
title: A switchover with data and under load
act: >
  Nothing: it is planned. Before the switchover, check that the candidate has replayed the WAL that it has received.
description: >
  As switchover, with data and under load. Patroni asks for a checkpoint while PostgreSQL still serves, so the shutdown
  checkpoint has little to write. The switchover begins later, but its outage hardly grows.
reference: Patroni's docs/rest_api.rst
tags: [data, operations, failover]
stack:
  data: 250MB
  background: { rate: 100 }
  walToReplay: 500MB
load: { writesPerSecond: 20, readsPerSecond: 10 }
steady: 5s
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
