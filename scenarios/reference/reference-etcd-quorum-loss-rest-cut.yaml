# yaml-language-server: $schema=../schema.json
name: reference-etcd-quorum-loss-rest-cut
title: etcd loses its quorum, failsafe mode without REST between the nodes
act: >
  Restore etcd's quorum. Then let every node reach port 8008 of every other one: failsafe mode needs that port, and
  nothing warns you until etcd is lost.
description: >
  As reference-etcd-quorum-loss-failsafe, with a firewall between the nodes that passes PostgreSQL and not the REST
  API. Nothing shows it while etcd is healthy. Without etcd, the leader asks the replica in vain and has to demote
  itself, so the cluster is read-only (docs/reference/findings.md#inactive-failsafe).
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [dcs, failsafe, read-only, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: partition
    target: leader
    from: any-replica
    ports: [8008]
  - fault: kill
    target: etcd-majority
    hold: 60s
  - heal: all
expect:
  leader: any
  writeOutage: '> 20s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
