# yaml-language-server: $schema=../schema.json
name: replica-falls-behind
title: A replica falls behind, and loses its readers
act: >
  Nothing at once: reads move to any other replica. Find out why the replica's WAL replay has stalled.
description: >
  A replica stops replaying WAL during a burst of writes. HAProxy's check has a limit of lag, so readers have to leave
  that replica. The burst is three times the limit, since a busy machine answers only half of its queries.
reference: Patroni's docs/rest_api.rst
tags: [replica, acceptance]
acceptance:
  needs: [replica, lag-limit]
  order: 50
  hits: a replica's replay
  onlyOnCopy: It writes a burst of WAL, which your archive and your subscribers would get too.
stack: { topology: haproxy, profile: fast, settings: { haproxyRoCheck: 'GET /replica?lag=16MB' } }
steps:
  - { fault: replay-pause, target: read-replica }
  - { id: wal, surge: { sessions: 1, queriesPerSecond: 4, wal: 1MB }, hold: 12s }
  - heal: wal
  - wait: 12s
  - heal: all
expect:
  leader: stays
  writeOutage: any
  readersLeave: { lagLimitBytes: 16777216 }
  timeline: same
