# yaml-language-server: $schema=../schema.json
name: rolling-patroni-upgrade
title: Patroni 3 is upgraded to 4, the replicas first
act: >
  Upgrade to Patroni 4 only from 3.1 or later. Upgrade the replicas, switch over, then upgrade the old leader; between
  the steps wait until all replicas stream (`patronictl list`).
description: >
  Both replicas get the new Patroni at the same time, while the leader still runs the old one. A planned switchover
  makes one of them the leader, and then the old leader is upgraded. PostgreSQL stays at its version.
reference: Patroni's docs/releases.rst (4.0.0)
tags: [operations, upgrade]
stack: { topology: haproxy, profile: fast, suite: bookworm, patroniUpgrade: trixie, fresh: true }
steps:
  - fault: patroni-upgrade
    target: all-replicas
  - wait: until-recovered
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: until-recovered
  - fault: patroni-upgrade
    target: old-leader
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
