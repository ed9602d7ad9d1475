# yaml-language-server: $schema=../schema.json
name: maintenance-etcd-quorum-loss
title: etcd loses its quorum in maintenance mode
act: >
  Restore etcd's quorum. Until then, connect applications directly to PostgreSQL on the leader: it is still writable,
  but the proxy has marked it down.
description: >
  Maintenance mode is on, and two of three etcd members are killed for 45 s. PostgreSQL stays a writable primary, as
  maintenance mode promises. But Patroni answers 503 on /primary once ttl has passed since it last renewed its key, so
  HAProxy takes the leader out and no client can write until etcd is back.
reference: Patroni's docs/pause.rst
hazard: >
  Maintenance mode keeps PostgreSQL running without etcd, but not the way to it: a proxy that checks /primary has no
  server after ttl. No setting closes this. Have a way to the leader that does not ask Patroni, or end maintenance
  mode before you work on etcd and use failsafe_mode.
tags: [dcs, operations, hazard]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: operation
    target: leader
    operation: maintenance
    hold: 3s
  - fault: kill
    target: dcs-majority
    id: quorum
    hold: 45s
  - heal: quorum
  - wait: 5s
  - heal: all
expect:
  # PostgreSQL is neither demoted nor promoted again: the same node on the same timeline
  # (docs/reference/findings.md#pause-mode-without-etcd).
  leader: stays
  timeline: same
  # 45 s without etcd, of which the REST API goes on for ttl, 20 s.
  writeOutage: '> 20s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
