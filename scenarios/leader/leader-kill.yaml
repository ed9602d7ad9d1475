# yaml-language-server: $schema=../schema.json
name: leader-kill
title: The leader dies
act: >
  Nothing while it fails over. If the old leader stays out afterwards, and its log shows that pg_rewind has failed,
  {do:reinit}.
description: >
  The leader dies and falls silent, as in a power loss: the leader key is not released, so the replicas wait
  for its ttl to run out before one of them promotes. The writes that had not reached that replica are lost, within the
  bounds of asynchronous replication. Then the old leader is started again and has to come back as a replica.
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, acceptance, application]
acceptance:
  decides: [rto]
  order: 120
  hits: the leader's host
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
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
  rejoin: { means: any, within: 60s }
