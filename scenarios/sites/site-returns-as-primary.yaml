# yaml-language-server: $schema=../schema.json
name: site-returns-as-primary
title: The lost site returns as a second primary
act: >
  Both sites take writes, so act at once. {Do:rebuild-site}.
description: >
  The first site dies, the second is promoted, and the first starts again unchanged. Each has its own leader key, so
  both pass HAProxy's check. Then the first site is stopped and rebuilt. site-loss shows the safe return.
reference: Patroni's docs/ha_multi_dc.rst
tags: [site, failover, hazard]
hazard: >
  A site knows nothing of the other's promotion, and returns as a primary. Keep Patroni from starting there until its
  DCS has standby_cluster.
stack: { topology: standby-cluster, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: kill, target: first-site }
  - { fault: promote-site, target: second-site, hold: until-failover }
  - heal: all
  - waitForLog: ready to accept connections
  - wait: 8s
  - { fault: kill, target: first-site }
  - { fault: demote-site, target: first-site, rebuild: true }
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: '>= 1'
  staleWrites: '>= 1'
  routedStaleWrites: '>= 1'
  timeline: '+1'
