# yaml-language-server: $schema=../schema.json
name: etcd-quorum-loss
title: etcd loses its quorum
act: >
  Leave PostgreSQL alone: once etcd works, Patroni promotes a node by itself. Start a failed member of etcd or, if
  none comes back, {do:rebuild-etcd}.
description: >
  Two of three etcd members are killed. The leader cannot renew its key and has to demote itself: no node takes
  writes, reads go on, and when etcd is back the same node has to become the primary again without losing writes.
  Observed for 30 s.
reference: Patroni's docs/faq.rst
tags: [core, dcs, read-only, acceptance]
acceptance:
  needs: [dcs]
  decides: [rto]
  order: 30
  hits: most of the DCS
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: dcs-majority
    hold: 30s
  - heal: all
expect:
  # etcd's new leader lets the leader key live on, so the same node has it.
  leader: stays
  # The 30 s of the fault, and 15 s for etcd's election, the promotion and HAProxy's checks.
  writeOutage: '< 45s'
  readOutage: '< 3s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
