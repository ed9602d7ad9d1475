# yaml-language-server: $schema=../schema.json
name: site-loss
title: The first site is lost, and returns as a standby
act: >
  {Do:promote-site}. When the lost site is back as a standby cluster and a replica there stays on its old timeline,
  {do:reinit}.
description: >
  The link between the sites fails, and 3 s later the first site dies. The standby cluster is promoted without the
  writes of those seconds, even in synchronous mode. The first site gets `standby_cluster` while only its DCS runs,
  so its leader is rewound and follows the second. Patroni does not rewind its replica, which needs a reinit.
reference: Patroni's docs/ha_multi_dc.rst
tags: [site, failover]
stack: { topology: standby-cluster, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: partition, target: standby-leader, from: first-site, hold: 3s, id: link }
  - { fault: kill, target: first-site }
  - { fault: promote-site, target: second-site, hold: until-failover }
  - heal: link
  - { fault: demote-site, target: first-site }
  - heal: all
  - { waitForLog: the standby leader with the lock, target: first-site }
  - { waitForLog: following a standby leader, target: first-site }
  - { fault: operation, operation: reinit, target: standby-replicas }
expect:
  leader: changes
  # Without the time that people need to decide.
  writeOutage: '< 15s'
  lostWrites: '>= 1'
  staleWrites: 0
  timeline: '+1'
  rejoin: { means: rewind, within: 60s }
