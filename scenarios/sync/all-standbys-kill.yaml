# yaml-language-server: $schema=../schema.json
name: all-standbys-kill
title: Every standby dies
act: >
  Bring a standby back at once. Until then, new writes exist only on the leader; with synchronous_mode_strict, the
  leader completes no writes at all.
description: >
  Both standbys are killed. With asynchronous replication the leader goes on; with synchronous replication it goes
  on when Patroni has taken them out of synchronous_standby_names, and in strict mode not before one is back. It
  runs in every replication mode (`--replication`); docs/reference/results.md#replication-modes compares them.
reference: Patroni's docs/replication_modes.rst
tags: [replica, replication-modes]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: all-replicas
    silent: false
    hold: 40s
  - heal: all
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
