# yaml-language-server: $schema=../schema.json
name: bootstrap
title: A cluster is bootstrapped
act: >
  Check that `patronictl list` shows one leader and replicas that stream. If a member does not join, read its Patroni
  log, and leave its data alone.
description: >
  Three nodes start at once on empty disks: one of them bootstraps the cluster, the others clone it, and nothing
  else happens.
reference: Patroni's docs/replica_bootstrap.rst
tags: [operations, no-fault]
stack: { topology: haproxy, profile: fast, fresh: true }
expect:
  leader: stays
  writeOutage: none
  readOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  bootstrap: clean
