# yaml-language-server: $schema=../schema.json
name: async-lag-limit
title: Every replica lags too much to take over
act: >
  Bring the old leader back: only it has the newest writes. If its host is lost for good, {do:force-failover}.
description: >
  The replicas are cut off from the leader for 5 s, then the leader dies: they are further behind than
  maximum_lag_on_failover, so none may be promoted. Writes are down until the leader is back, and nothing is lost.
  Observed for 35 s.
reference: Patroni's docs/dynamic_configuration.rst
tags: [leader, replica, network]
stack: { topology: haproxy, profile: fast, settings: { maximumLagOnFailover: 1000 } }
steps:
  - fault: partition
    target: all-replicas
    from: leader
    hold: 5s
  - fault: kill
    target: leader
    hold: 35s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 30s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
