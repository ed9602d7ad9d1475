# yaml-language-server: $schema=../schema.json
name: leader-stop
title: The leader is shut down
act: >
  Nothing: a clean stop releases the leader key. When your maintenance is done, start the old leader, and check that it
  streams as a replica (`patronictl list`).
description: >
  The leader's container is stopped gracefully (SIGTERM), as for maintenance: PostgreSQL shuts down, its last WAL
  reaches a replica, and Patroni releases the leader key. So no replica waits for the ttl, nothing is lost, and the old
  leader follows the new one without pg_rewind once it is started again.
reference: patroni/ha.py, patroni#2067
tags: [core, leader, failover, acceptance]
acceptance:
  needs: [replica]
  decides: [rto]
  order: 80
  hits: the leader's Patroni
stack: { topology: haproxy, profile: fast }
steps:
  - fault: stop
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  # No ttl is waited for: with a key that only expires it would be 20 s (docs/reference/findings.md#election-delay), and the bound
  # is 9 s.
  writeOutage: predicted
  readOutage: '< 3s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: replicas
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
