# yaml-language-server: $schema=../schema.json
name: all-replicas-lost
title: Both replicas die
act: >
  Bring a replica back at once. Until then, send reads to the proxy's read-write port, and leave the leader alone: it
  has the only copy of the data.
description: >
  With asynchronous replication the leader goes on alone; there is nothing left to fail over to. The read-only
  port has no server until a replica is back.
reference: Patroni's docs/replication_modes.rst
tags: [replica]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: all-replicas
    hold: 10s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  readOutage: '> 8s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: [restart], within: 60s }
