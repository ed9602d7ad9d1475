# yaml-language-server: $schema=../schema.json
name: delayed-replica
title: One replica is an hour behind on purpose
act: >
  A delayed replica passes the usual health check, and serves old rows. {Do:tag-lagging-replica}.
description: >
  One node has recovery_min_apply_delay. It serves old rows through the proxy until it gets its tags. With them the
  proxy drops it, Patroni refuses it as a candidate, and a switchover goes to the other replica.
reference: patroni#2551
hazard: >
  A delayed replica passes the /replica check, so clients read old rows from it. The tag noloadbalance ends that.
tags: [incident, hazard, replica]
stack:
  firstLeader: patroni1
  local:
    patroni3: { parameters: { recovery_min_apply_delay: 1h } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { sql: CREATE TABLE news (), hold: 5s }
  - { sql: TABLE news, target: patroni2 }
  - { sql: TABLE news, target: patroni3, expect: { sqlstate: 42P01 } }
  - configure: { tags: { noloadbalance: true, nofailover: true, nosync: true } }
    target: patroni3
    keep: true
  - { waitForLog: postgres_ro/patroni3 is DOWN, target: haproxy }
  - { fault: operation, operation: switchover, target: leader, candidate: patroni3, answer: refused }
  - { fault: operation, operation: switchover, target: leader, hold: until-failover }
expect:
  leader: changes
  winner: patroni2
  writeOutage: any
  staleReads: '> 5s'
