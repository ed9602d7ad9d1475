# yaml-language-server: $schema=../schema.json
name: leader-network-loss
title: The leader loses its network
act: >
  Nothing while it fails over. If the old leader still stays out two minutes after the network is back, and its log
  shows that pg_rewind has failed, {do:reinit}.
description: >
  The leader is cut off from every other member and from the proxy; packets vanish without an answer, and PostgreSQL on
  it keeps running. It has to demote itself before another node takes writes: that is what the stale writes check, by
  writing to every node directly. Those writes also reach the leader while it is cut off, so it certainly has WAL that
  no other node has. With its network back, it has to follow the new timeline by pg_rewind.
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [core, leader, failover, network, acceptance]
acceptance:
  needs: [replica]
  decides: [rto, one-primary]
  order: 140
  hits: the leader's network
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  readOutage: '< 3s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  readOnly: replicas
  timeline: '+1'
  # Usually 6 s; 74 s were measured where forgotten connections held up the shutdown: docs/reference/findings.md#slow-rejoin.
  rejoin: { means: rewind, within: 120s }
