# yaml-language-server: $schema=../schema.json
name: leader-network-loss-production
title: The leader loses its network, production settings
act: >
  Nothing while it fails over. If the old leader still stays out two minutes after the network is back, and its log
  shows that pg_rewind has failed, {do:reinit}.
description: >
  As leader-network-loss with Patroni's defaults (ttl 30, loop_wait 10, retry_timeout 10) and slower checks of HAProxy
  (inter 3s, fastinter 1s, fall 3, rise 4).
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [leader, failover, network, production]
stack: { topology: haproxy, profile: production }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  # 80 s when it was measured: PostgreSQL's shutdown waited for authentication_timeout, docs/reference/findings.md#slow-rejoin.
  rejoin: { means: any, within: 120s }
