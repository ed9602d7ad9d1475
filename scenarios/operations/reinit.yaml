# yaml-language-server: $schema=../schema.json
name: reinit
title: A replica is reinitialized
act: >
  Nothing: there is one replica fewer until its base backup is done. Watch `patronictl list` until the replica streams.
description: >
  POST /reinitialize to a replica: it takes a new base backup while writers go on.
reference: Patroni's docs/rest_api.rst
tags: [operations, replica]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: operation
    target: any-replica
    operation: reinit
    hold: 10s
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: basebackup, within: 60s }
