# yaml-language-server: $schema=../schema.json
name: reference-etcd-quorum-loss
title: etcd loses its quorum, two nodes
act: >
  Restore etcd's quorum by restarting a failed member. Leave PostgreSQL alone: it is read-only until etcd has a quorum,
  and then Patroni promotes a node by itself.
description: >
  A second etcd member is lost, HAProxy has no leader, reads go on, and both nodes refuse writes; with etcd back the
  same node becomes the primary again. That takes a cluster without failsafe_mode in force
  (docs/reference/findings.md#inactive-failsafe).
reference: Patroni's docs/faq.rst
tags: [dcs, read-only, reference]
stack: { topology: reference, profile: reference, settings: { failsafeMode: false } }
steps:
  - fault: kill
    target: dcs-majority
    hold: 60s
  - heal: all
expect:
  leader: stays
  # Held for 60 s, of which the leader may go on for its ttl, 30 s.
  writeOutage: '> 30s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
