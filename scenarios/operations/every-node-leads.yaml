# yaml-language-server: $schema=../schema.json
name: every-node-leads
title: Every node becomes the leader once
act: >
  Nothing: it is planned. If a node does not follow, or clients are not served, compare that leader's pg_hba and
  addresses with those of the other nodes.
description: >
  Switchovers make each node the leader in turn. Each time, all replicas and the clients have to follow. A mistake in the
  file of one node shows only while that node is the leader.
reference: Patroni's docs/rest_api.rst
tags: [operations, failover, acceptance]
acceptance:
  needs: [second-candidate]
  decides: [rto, integrity]
  order: 90
  hits: each member in turn
recoveryTimeout: 15s # The last step has waited for a healthy cluster.
steps:
  - lead: all-replicas
expect:
  leader: any
  writeOutage: any
