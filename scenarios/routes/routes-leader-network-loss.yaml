# yaml-language-server: $schema=../schema.json
name: routes-leader-network-loss
title: The leader is unreachable for over a minute, and clients have no timeout
act: >
  Restart applications whose sessions hang. Then use the recipe for your driver
  (docs/reference/drivers.md#recommended-settings), and with HAProxy also {do:shutdown-sessions}.
description: >
  The leader loses its network for 65 s, and the clients wait two minutes for an answer. New sessions reach the new
  leader on every route. The column "still hung" of the report shows which routes also end the old sessions.
reference: autobase#1562
tags: [leader, network, failover, routes]
stack:
  topology: routes
  profile: fast
  routes: [haproxy, haproxy-no-shutdown, haproxy-pgbouncer, pgbouncer-haproxy, libpq-psql]
load: { statementTimeout: 120s }
steps:
  - { fault: partition, target: leader, hold: 65s }
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
