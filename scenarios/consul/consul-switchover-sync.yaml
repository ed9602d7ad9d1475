# yaml-language-server: $schema=../schema.json
name: consul-switchover-sync
title: Planned switchovers on Consul, synchronous
act: >
  Nothing: it is planned. If the new leader stayed read-only for loop_wait seconds, upgrade Patroni to 3.2.2 or later.
description: >
  Three switchovers in synchronous mode. Patroni 3.2.0 and 3.2.1 on Consul gave the new leader its key and then postponed
  its promotion for a loop_wait (10 s here), since the /sync key had changed meanwhile: GET /leader answered 200 on a
  read-only node (patroni#2972). No write session may be routed there, and the outage has to stay well below loop_wait.
reference: patroni#2972
tags: [operations, failover, sync, consul]
stack: { topology: consul, profile: fast, replication: sync, settings: { loopWait: 10, retryTimeout: 5 } }
steps:
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: 5s
rounds: 3
expect:
  leader: any
  writeOutage: '< 8s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
