# yaml-language-server: $schema=../schema.json
name: reference-etcd-quorum-loss-rest-cut
title: etcd loses its quorum, and a blocked REST API defeats failsafe mode
act: >
  Restore etcd's quorum. Then open port 8008 between all Patroni nodes: failsafe mode needs that port, and you get no
  warning that it is blocked until etcd fails.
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
    target: dcs-majority
    hold: 60s
  - heal: all
expect:
  leader: any
  writeOutage: '> 20s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
