# yaml-language-server: $schema=../schema.json
name: impatient-clients
title: Impatient clients meet a frozen synchronous standby
act: >
  Nothing for the cluster: Patroni replaces the standby after about ttl. Give clients the longer timeout for
  synchronous mode (docs/reference/drivers.md#recommended-settings), or their abandoned sessions can exhaust
  max_connections.
description: >
  Forty writers give up a commit after 2 s and reconnect at once. PostgreSQL does not notice: each abandoned session
  keeps waiting for the standby, so the sessions pile up at the leader and all end together.
reference: docs/reference/findings.md#session-pile-up
tags: [replica, sync, hazard]
hazard: >
  A short statement time-out does not end a commit that waits for its synchronous standby. It leaves a session at the
  server for each attempt, up to max_connections; applications are then refused although the leader is healthy. A
  statement time-out above ttl and a pool that waits keep the number at the size of the pool. A back-off of a second or
  more slows the pile; client_connection_check_interval does not end a commit that waits
  (docs/reference/findings.md#session-pile-up).
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
load: { writers: 40, statementTimeout: 2s, backoff: { initial: 0ms, max: 0ms } }
steps:
  - fault: pause
    target: sync-standby
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 15s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
